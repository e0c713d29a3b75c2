// Animated GIF output, the format that all chat apps and slide programs support.

// MAX_BYTES is the upload limit of common chat apps. Frames are dropped to stay near it.
const MAX_BYTES = 8e6;
const FIRST_FRAME_BYTES = 1e6; // allowance for the first frame, which is stored in full
const CAPTION_MILLIS = 500; // a frame this long shows a caption and is never dropped

/** Gif encodes a sequence of frames in a web worker. */
export class Gif {
	#worker = new Worker(new URL("./gif-worker.js", import.meta.url), { type: "module" });
	/** @type {{resolve: (value: any) => void, reject: (error: Error) => void} | null} */
	#waiting = null;
	/** @type {Promise<any>} */
	#last = Promise.resolve();
	/** @type {{picture: ImageData, delay: number} | null} the last kept frame; dropped frames extend its delay */
	#buffered = null;
	#frames;
	#count = 0;
	#size = 0;

	/**
	 * @param {number} frames the total number of frames
	 * @param {ImageData[]} samples frames from which to build the palette
	 * @param {number[][]} colours RGB colours that the palette must contain
	 */
	constructor(frames, samples, colours) {
		this.#frames = frames;
		this.#worker.onerror = e => this.#waiting?.reject(
			new Error(e.message || "The picture could not be encoded."));
		this.#worker.onmessage = ({ data }) => this.#waiting?.resolve(data);
		this.#worker.postMessage({ begin: { samples: samples.map(s => s.data), colours } });
	}

	/**
	 * add appends a frame that lasts delay milliseconds. It returns before the frame is encoded, so
	 * the caller can render the next frame in parallel.
	 * @param {ImageData} picture @param {number} delay
	 */
	async add(picture, delay) {
		await this.#last;
		this.#count++;
		const part = this.#count / this.#frames;
		if (this.#buffered && delay < CAPTION_MILLIS && this.#size > FIRST_FRAME_BYTES + (MAX_BYTES - FIRST_FRAME_BYTES) * part) {
			this.#buffered.delay += delay;
			return;
		}
		this.#flush();
		this.#buffered = { picture, delay };
	}

	/** end finishes encoding and returns the GIF as a Blob. */
	async end() {
		await this.#last;
		this.#flush();
		await this.#last;
		const { done } = await this.#request({ end: true });
		return new Blob([done], { type: "image/gif" });
	}

	close() { this.#worker.terminate(); }

	#flush() {
		if (!this.#buffered) return;
		this.#last = this.#request(this.#buffered, [this.#buffered.picture.data.buffer])
			.then(({ taken }) => { this.#size = taken; });
		this.#last.catch(() => {}); // the next add or end reports the error
		this.#buffered = null;
	}

	/** @param {object} message @param {Transferable[]} [transfer] */
	#request(message, transfer = []) {
		return new Promise((resolve, reject) => {
			this.#waiting = { resolve, reject };
			this.#worker.postMessage(message, transfer);
		});
	}
}
