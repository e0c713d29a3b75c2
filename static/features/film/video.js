// MP4 (H.264) output for browsers that can encode it. A video is sharper than a GIF and has
// playback controls.

import { BufferTarget, canEncodeVideo, CanvasSource, Mp4OutputFormat, Output }
	from "./encoders/mediabunny-1.66.5/mediabunny.js";

const BITRATE = 4e6; // bits per second

/**
 * encodes reports whether the browser can encode H.264 at the given size.
 * @param {{width: number, height: number}} size
 */
export const encodes = ({ width, height }) =>
	canEncodeVideo("avc", { width, height, bitrate: BITRATE }).catch(() => false);

/** Video encodes successive contents of a canvas as an MP4 file. */
export class Video {
	#output = new Output({ format: new Mp4OutputFormat(), target: new BufferTarget() });
	#source;
	#at = 0;
	#failed = false; // Firefox's encoder can claim support and then fail at any point

	/**
	 * begin starts recording a canvas. It returns null if the browser cannot encode video.
	 * @param {HTMLCanvasElement} canvas
	 */
	static async begin(canvas) {
		if (!await encodes(canvas)) return null;
		const video = new Video(canvas);
		await video.#try(() => video.#output.start());
		return video;
	}

	/** @param {HTMLCanvasElement} canvas */
	constructor(canvas) {
		this.#source = new CanvasSource(canvas, { codec: "avc", bitrate: BITRATE });
		this.#output.addVideoTrack(this.#source, { frameRate: 25 });
	}

	/**
	 * add appends the canvas's current contents as a frame that lasts delay milliseconds.
	 * @param {number} delay
	 */
	async add(delay) {
		await this.#try(() => this.#source.add(this.#at / 1000, delay / 1000));
		this.#at += delay;
	}

	/** end returns the video as a Blob, or null if the encoder has failed. */
	async end() {
		await this.#try(() => this.#output.finalize());
		if (this.#failed) return null;
		const bytes = /** @type {ArrayBuffer} */ (this.#output.target.buffer);
		return new Blob([bytes], { type: "video/mp4" });
	}

	async close() {
		if (this.#output.state === "started") await this.#output.cancel().catch(() => {});
	}

	/**
	 * Runs an encoder step and swallows errors, so that the GIF is still produced if the video
	 * fails.
	 * @param {() => Promise<unknown>} step
	 */
	async #try(step) {
		if (this.#failed) return;
		try {
			await step();
		} catch (error) {
			this.#failed = true;
			console.info("raftarium: no video:", error);
		}
	}
}
