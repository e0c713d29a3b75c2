// A worker that runs the kit (wasm/kit). It answers requests, and also serves the resulting runs to
// the stage, which saves starting another worker for each run.

import { transports } from "../../connection/carrier.js";
import { startWorker } from "../../start/parts.js";
import { built } from "../../start/ready.js";

/** @typedef {{open(): void, frame(bytes: Uint8Array): void, lost(text: string): void}} Receiver */

/** KitWorker answers requests in order. If its worker fails, the next request starts a new one. */
export class KitWorker {
	#field;
	#program;
	/** @type {Worker | null} */ #worker = null;
	/** @type {Receiver | null} */ #stage = null;
	/** @type {{resolve(result: any): void, reject(error: Error): void}[]} */ #pending = [];

	/**
	 * @param {string} field the field of the kit's messages that contains a response
	 * @param {string} [program] another program that works in the same way (start/programs.js)
	 */
	constructor(field, program = "kit") {
		this.#field = field;
		this.#program = program;
	}

	start() {
		if (this.#worker) return this.#worker;
		const worker = startWorker();
		this.#worker = worker;
		worker.onmessage = ({ data }) => this.#receive(data);
		worker.onerror = ({ message }) => this.#fail(message || "It could not be started.");
		built.then((/** @type {any} */ programs) => worker.postMessage({ engine: programs[this.#program].url }));
		return worker;
	}

	/**
	 * ask resolves with the response. If the response has an error, ask rejects with that text.
	 * @param {object} request @returns {Promise<any>}
	 */
	ask(request) {
		this.start().postMessage(request);
		return new Promise((resolve, reject) => { this.#pending.push({ resolve, reject }); });
	}

	/** serve makes the stage get a run from this worker when it next opens it. @param {string} uri */
	serve(uri) {
		transports.sim = wanted => (wanted === uri ? this.#transport() : null);
	}

	// Returns a connection for the stage, which replaces the previous one.
	#transport() {
		/** @type {Receiver | null} */ let mine = null;
		return {
			start: (/** @type {Receiver} */ receiver) => {
				mine = receiver;
				this.#stage = receiver;
				queueMicrotask(() => receiver.open());
			},
			send: (/** @type {ArrayBuffer} */ frame) => {
				if (this.#stage === mine) this.start().postMessage(frame, [frame]);
			},
			close: () => { if (this.#stage === mine) this.#stage = null; },
		};
	}

	/** @param {any} message */
	#receive(message) {
		const response = message[this.#field];
		if (message instanceof ArrayBuffer) this.#stage?.frame(new Uint8Array(message));
		else if (message.died !== undefined) this.#fail(message.died);
		else if (response?.error) this.#pending.shift()?.reject(new Error(response.error));
		else if (response) this.#pending.shift()?.resolve(response);
	}

	/** @param {string} details */
	#fail(details) {
		const text = "The engine has stopped. " + details;
		this.#worker?.terminate();
		this.#worker = null;
		this.#stage?.lost(text);
		for (const { reject } of this.#pending.splice(0)) reject(new Error(text));
	}
}
