// MP4 (H.264) output for browsers that can encode it. A video is sharper than a GIF and has
// playback controls. The browser encodes the frames (WebCodecs), and wasm/film builds the header
// that turns them into a file.

/** @typedef {{width: number, height: number}} Size */

const BITRATE = 4e6; // bits per second
const FRAME_RATE = 25;
const KEY_FRAME_MILLIS = 2000; // the interval between the frames that a player can seek to
const MAX_QUEUED_FRAMES = 4; // bounds memory if encoding is slower than rendering

// Level 5.0 is the lowest that allows frames of 1920x1200 and more. WebKit gets the Constrained
// Baseline profile, and other browsers the High profile.
const CODEC = navigator.vendor.includes("Apple") ? "avc1.424032" : "avc1.640032";

/** @param {Size} size @returns {VideoEncoderConfig} */
const configFor = ({ width, height }) => ({ codec: CODEC, width, height, bitrate: BITRATE,
	framerate: FRAME_RATE, avc: { format: "avc" } });

/** @type {Map<string, Promise<boolean>>} the results of encodes, by size */
const probed = new Map();

/**
 * encodes reports whether the browser can encode H.264 at the given size.
 * @param {Size} size
 */
export function encodes({ width, height }) {
	const key = `${width}x${height}`;
	const result = probed.get(key) ?? probe({ width, height }).catch(() => false);
	probed.set(key, result);
	return result;
}

/**
 * probe encodes one frame, because Firefox can claim support for a codec that it cannot encode.
 * @param {Size} size
 */
async function probe(size) {
	if (!(await VideoEncoder.isConfigSupported(configFor(size))).supported) return false;
	const codec = new VideoEncoder({ output() {}, error() {} }); // an error also rejects flush
	const frame = new VideoFrame(new Uint8Array(4 * size.width * size.height),
		{ format: "RGBA", codedWidth: size.width, codedHeight: size.height, timestamp: 0 });
	try {
		codec.configure(configFor(size));
		codec.encode(frame);
		await codec.flush();
		return true;
	} finally {
		frame.close();
		if (codec.state !== "closed") codec.close();
	}
}

/** Video encodes successive contents of a canvas as an MP4 file. */
export class Video {
	#encoder;
	#canvas;
	/** @type {VideoEncoder | null} null before the first frame, and after it was reclaimed */
	#codec = null;
	/** @type {VideoDecoderConfig | undefined} */
	#decoderConfig;
	/** @type {{size: number, timeMillis: number, key: boolean}[]} */
	#samples = [];
	/** @type {BlobPart[]} the data of each sample */
	#data = [];
	#at = 0; // the time of the next frame, in milliseconds
	#nextKeyFrame = 0;
	#failed = false; // Firefox's encoder can claim support and then fail at any point
	#wake = () => {}; // resumes an add that waits for the codec's queue

	/**
	 * begin starts recording a canvas. It returns null if the browser cannot encode video.
	 * @param {import("./encoder.js").Encoder} encoder @param {HTMLCanvasElement} canvas
	 */
	static async begin(encoder, canvas) {
		return await encodes(canvas) ? new Video(encoder, canvas) : null;
	}

	/** @param {import("./encoder.js").Encoder} encoder @param {HTMLCanvasElement} canvas */
	constructor(encoder, canvas) {
		this.#encoder = encoder;
		this.#canvas = canvas;
	}

	/**
	 * add appends the canvas's current contents as a frame that lasts delay milliseconds.
	 * @param {number} delay
	 */
	async add(delay) {
		await this.#try(async () => {
			this.#codec ??= this.#open();
			const codec = this.#codec;
			const keyFrame = this.#at >= this.#nextKeyFrame;
			if (keyFrame) this.#nextKeyFrame = this.#at + KEY_FRAME_MILLIS;
			// The file takes durations from the timestamps. The duration here is constant, because
			// some builds of Firefox add it to the timestamp, and the header removes a constant shift.
			const frame = new VideoFrame(this.#canvas,
				{ timestamp: 1000 * this.#at, duration: 1e6 / FRAME_RATE });
			try {
				codec.encode(frame, { keyFrame });
			} finally {
				frame.close();
			}
			if (codec.encodeQueueSize < MAX_QUEUED_FRAMES) return;
			await new Promise(resolve => { this.#wake = () => resolve(null); });
		});
		this.#at += delay;
	}

	/** end returns the video as a Blob, or null if the encoder has failed. */
	async end() {
		await this.#try(async () => this.#codec?.flush());
		return this.#try(async () => {
			const { description, colorSpace = {} } = this.#decoderConfig ?? {};
			if (!description) throw new Error("the video encoder reported no H.264 configuration");
			const { width, height } = this.#canvas;
			const { primaries, transfer, matrix, fullRange } = colorSpace;
			const header = await this.#encoder.request({ type: "mp4-header", width, height,
				durationMillis: this.#at, samples: this.#samples, description: bytesOf(description),
				colorSpace: { primaries, transfer, matrix, fullRange } });
			return new Blob([header, ...this.#data], { type: "video/mp4" });
		});
	}

	close() {
		if (this.#codec?.state === "configured") this.#codec.close();
	}

	#open() {
		let worked = false;
		const codec = new VideoEncoder({
			output: (chunk, metadata) => {
				worked = true;
				this.#store(chunk, metadata);
			},
			error: error => {
				// Browsers reclaim the idle codec of a background tab. The next frame opens a new one.
				const reclaimed = error.name === "QuotaExceededError" && (worked || document.hidden);
				if (reclaimed) this.#codec = null;
				else this.#fail(error);
				this.#wake();
			},
		});
		codec.addEventListener("dequeue", () => this.#wake());
		codec.configure(configFor(this.#canvas));
		this.#nextKeyFrame = 0;
		return codec;
	}

	/** @param {EncodedVideoChunk} chunk @param {EncodedVideoChunkMetadata} [metadata] */
	#store(chunk, metadata) {
		this.#decoderConfig ??= metadata?.decoderConfig;
		const data = new Uint8Array(chunk.byteLength);
		chunk.copyTo(data);
		this.#data.push(data);
		this.#samples.push({ size: data.length, timeMillis: Math.round(chunk.timestamp / 1000),
			key: chunk.type === "key" });
	}

	/**
	 * Runs a step and returns its result, or null if this or an earlier step failed. It swallows
	 * errors, so that the GIF is still produced if the video fails.
	 * @template T
	 * @param {() => Promise<T>} step
	 */
	async #try(step) {
		if (this.#failed) return null;
		try {
			return await step();
		} catch (error) {
			this.#fail(error);
			return null;
		}
	}

	/** @param {unknown} error */
	#fail(error) {
		if (!this.#failed) console.info("raftarium: no video:", error);
		this.#failed = true;
	}
}

/** @param {AllowSharedBufferSource} source */
const bytesOf = source => (ArrayBuffer.isView(source)
	? new Uint8Array(source.buffer, source.byteOffset, source.byteLength) : new Uint8Array(source));
