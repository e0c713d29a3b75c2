// The same film as a video in MP4 with H.264, where the browser can encode that: it is sharper, and
// slides and chat programs play it with controls.

import { BufferTarget, canEncodeVideo, CanvasSource, Mp4OutputFormat, Output }
	from "./encoders/mediabunny-1.66.5/mediabunny.js";

const BITRATE = 4e6; // bits a second, at most

/**
 * encodes reports whether the browser can make a video of that size.
 * @param {{width: number, height: number}} size
 */
export const encodes = ({ width, height }) =>
	canEncodeVideo("avc", { width, height, bitrate: BITRATE }).catch(() => false);

/** Video takes what is in a canvas again and again and becomes a file. */
export class Video {
	#output = new Output({ format: new Mp4OutputFormat(), target: new BufferTarget() });
	#source;
	#at = 0;
	#failed = false; // Firefox's encoder can claim support and then fail at any point

	/** begin returns a video of a canvas; null where the browser cannot encode one.
	 * @param {HTMLCanvasElement} canvas */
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

	/** add takes what the canvas holds, for so many milliseconds. @param {number} delay */
	async add(delay) {
		await this.#try(() => this.#source.add(this.#at / 1000, delay / 1000));
		this.#at += delay;
	}

	/** end returns the file; null if the encoder has failed. */
	async end() {
		await this.#try(() => this.#output.finalize());
		if (this.#failed) return null;
		const bytes = /** @type {ArrayBuffer} */ (this.#output.target.buffer);
		return new Blob([bytes], { type: "video/mp4" });
	}

	async close() {
		if (this.#output.state === "started") await this.#output.cancel().catch(() => {});
	}

	/** A failure costs the video, but not the GIF. @param {() => Promise<unknown>} step */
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
