// Animated GIF output, the format that all chat apps and slide programs support.

// MAX_BYTES is the upload limit of common chat apps. Frames are dropped to stay near it.
const MAX_BYTES = 8e6;
const FIRST_FRAME_BYTES = 1e6; // allowance for the first frame, which is stored in full
const CAPTION_MILLIS = 500; // a frame this long shows a caption and is never dropped

/** Gif encodes a sequence of frames in a web worker. */
export class Gif {
	#encoder;
	/** @type {BlobPart[]} the parts of the file so far */
	#parts = [];
	/** @type {Promise<any>} */
	#last = Promise.resolve();
	/** @type {{picture: ImageData, delay: number} | null} the last kept frame; dropped frames extend its delay */
	#buffered = null;
	#frames;
	#count = 0;
	#size = 0;

	/**
	 * @param {import("./encoder.js").Encoder} encoder
	 * @param {number} frames the total number of frames
	 * @param {ImageData[]} samples frames from which to build the palette
	 * @param {number[][]} colours RGB colours that the palette must contain
	 */
	constructor(encoder, frames, samples, colours) {
		this.#encoder = encoder;
		this.#frames = frames;
		const { width, height } = samples[0], pixels = samples.map(s => s.data);
		this.#append({ type: "gif-header", width, height, samples: pixels, colours },
			pixels.map(p => p.buffer));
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
		this.#append({ type: "gif-trailer" });
		await this.#last;
		return new Blob(this.#parts, { type: "image/gif" });
	}

	#flush() {
		if (!this.#buffered) return;
		const { picture: { data: pixels }, delay } = this.#buffered;
		this.#append({ type: "gif-frame", pixels, delayMillis: delay }, [pixels.buffer]);
		this.#buffered = null;
	}

	/**
	 * Requests the next part of the file. The previous request must have finished.
	 * @param {{type: string} & Record<string, unknown>} message @param {Transferable[]} [transfer]
	 */
	#append(message, transfer) {
		this.#last = this.#encoder.request(message, transfer).then(part => {
			this.#parts.push(part);
			this.#size += part.length;
		});
		this.#last.catch(() => {}); // the next add or end reports the error
	}
}
