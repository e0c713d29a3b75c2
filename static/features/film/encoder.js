// Runs wasm/film, the Go program that encodes GIF frames and MP4 headers, in a web worker.
// wasm/film/main.go lists its requests.

import { startWorker, why as loadFailure } from "../../start/parts.js";

const FAILED = "The picture could not be encoded.";

/** @typedef {Uint8Array<ArrayBuffer>} Bytes */

/** Encoder is the worker of one film. It responds to requests in the order they were sent. */
export class Encoder {
	#worker = startWorker();
	/** @type {{resolve: (bytes: Bytes) => void, reject: (error: unknown) => void}[]} */
	#pending = [];
	/** @type {unknown} why the worker was terminated; null while it runs */
	#error = null;
	#loaded = false;

	/**
	 * The constructor starts to download the program. Requests can be sent right away.
	 * @param {string} url of the program
	 * @param {AbortSignal} [signal] rejects all requests, even if the download has stalled
	 */
	constructor(url, signal) {
		this.#worker.onerror = e => this.#crashed(e.message);
		this.#worker.onmessage = ({ data }) => {
			if (data.ready) this.#loaded = true;
			else if (data.done) this.#settle(data.done);
			else this.#crashed(data.died);
		};
		this.#worker.postMessage({ engine: url });
		signal?.addEventListener("abort", () => this.#stop(signal.reason), { once: true });
	}

	/**
	 * request returns the next part of a file.
	 * @param {{type: string} & Record<string, unknown>} message
	 * @param {Transferable[]} [transfer]
	 * @returns {Promise<Bytes>}
	 */
	request(message, transfer = []) {
		if (this.#error) return Promise.reject(this.#error);
		return new Promise((resolve, reject) => {
			this.#worker.postMessage(message, transfer);
			this.#pending.push({ resolve, reject });
		});
	}

	/** close terminates the worker, which releases its memory. */
	close() { this.#stop(new Error(FAILED)); }

	/** @param {{bytes?: Bytes, why?: string}} response */
	#settle({ bytes, why }) {
		const request = this.#pending.shift();
		if (bytes) request?.resolve(bytes);
		else request?.reject(new Error(FAILED, { cause: why }));
	}

	/** @param {string} cause */
	#crashed(cause) { this.#stop(new Error(this.#loaded ? FAILED : loadFailure(), { cause })); }

	/** @param {unknown} error */
	#stop(error) {
		this.#error ??= error;
		this.#worker.terminate();
		for (const { reject } of this.#pending.splice(0)) reject(this.#error);
	}
}
