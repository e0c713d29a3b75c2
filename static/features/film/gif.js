// An animated GIF: every chat program and every slide plays it.

// Chat programs take files of this size, in bytes. What would become larger has fewer pictures.
const MOST = 8e6;
const HEAD = 1e6; // of it, for the first picture, which is stored whole
const PAUSE = 500; // milliseconds from which a picture is there to be read, and is never left out

/** Gif takes pictures one after the other and becomes a file. */
export class Gif {
	#worker = new Worker(new URL("./gif-worker.js", import.meta.url), { type: "module" });
	/** @type {{resolve: (value: any) => void, reject: (error: Error) => void} | null} */
	#waiting = null;
	/** @type {Promise<any>} */
	#last = Promise.resolve();
	/** @type {{picture: ImageData, delay: number} | null} its time is known with the next one */
	#held = null;
	#frames;
	#count = 0;
	#size = 0;

	/**
	 * @param {number} frames how many pictures will come
	 * @param {ImageData[]} samples some of them
	 * @param {number[][]} colours that must not be missing, each as red, green and blue
	 */
	constructor(frames, samples, colours) {
		this.#frames = frames;
		this.#worker.onerror = e => this.#waiting?.reject(
			new Error(e.message || "The picture could not be encoded."));
		this.#worker.onmessage = ({ data }) => this.#waiting?.resolve(data);
		this.#worker.postMessage({ begin: { samples: samples.map(s => s.data), colours } });
	}

	/**
	 * add takes the next picture, which stands for so many milliseconds. While it is encoded the
	 * page can draw one more.
	 * @param {ImageData} picture @param {number} delay
	 */
	async add(picture, delay) {
		await this.#last;
		this.#count++;
		const part = this.#count / this.#frames;
		if (this.#held && delay < PAUSE && this.#size > HEAD + (MOST - HEAD) * part) {
			this.#held.delay += delay;
			return;
		}
		this.#write();
		this.#held = { picture, delay };
	}

	/** end returns the file. */
	async end() {
		await this.#last;
		this.#write();
		await this.#last;
		const { done } = await this.#ask({ end: true });
		return new Blob([done], { type: "image/gif" });
	}

	close() { this.#worker.terminate(); }

	#write() {
		if (!this.#held) return;
		this.#last = this.#ask(this.#held, [this.#held.picture.data.buffer])
			.then(({ taken }) => { this.#size = taken; });
		this.#last.catch(() => {}); // the next one says so
		this.#held = null;
	}

	/** @param {object} message @param {Transferable[]} [transfer] */
	#ask(message, transfer = []) {
		return new Promise((resolve, reject) => {
			this.#waiting = { resolve, reject };
			this.#worker.postMessage(message, transfer);
		});
	}
}
