// One Web Worker that runs wasm/lab: its start, its messages, and its end. The messages are
// described in wasm/lab/messages.go.

import { fetched } from "../../start/on-demand.js";
import { startWorker } from "../../start/parts.js";
import { programs } from "../../start/programs.js";
import { Watchdog } from "./watchdog.js";

/** @typedef {import("../source/follower.js").Answer} Answer */
/** @typedef {{open(): void, frame(bytes: Uint8Array): void, lost(text: string): void}} Receiver */

const HUNG = "The lab did not respond for a long time, so it was stopped. Your code may do too much work in one "
	+ "handler, or the computer may be overloaded. Run your code again.";
const NOT_LOADED = "The lab could not be downloaded. Check the connection, and run your code again. If that "
	+ "does not help, reload the page.";
const CRASHED = "The lab stopped unexpectedly, perhaps because the browser ran out of memory. Run your code again.";

/** LabThread cannot be used again after it has ended. */
export class LabThread {
	/** whether the program has been downloaded and started */ ready = false;
	/** the ID of the job whose code the worker ran last, or 0 */ runningJob = 0;

	#worker = startWorker();
	#watchdog = new Watchdog(() => this.send({ type: "ping" }), () => this.end(HUNG, this.runningJob));
	#owner;
	/** why the thread has ended, or "" */ #endText = "";
	/** @type {object[]} requests that wait for the program to start */ #early = [];
	/** @type {Receiver | null} the stage's end of the newest transport */ #stage = null;
	/** @type {{resolve(answer: Answer): void, reject(error: Error): void}[]} oldest first */ #queries = [];

	/** @param {{update(id: number, update: object): void, ended(text: string, culprit: number): void}} owner */
	constructor(owner) {
		this.#owner = owner;
		this.#worker.onmessage = ({ data }) => this.#receive(data);
		this.#worker.onerror = ({ message }) => this.#fail(message);
		this.#load().catch(error => this.#fail(error.message));
	}

	async #load() {
		const { lab, quickjs } = await programs();
		this.#worker.postMessage({ engine: lab.url });
		this.#worker.postMessage({ request: JSON.stringify({ type: "load", uri: quickjs.url }) });
	}

	/** @param {object} request */
	send(request) {
		if (this.ready) this.#worker.postMessage({ request: JSON.stringify(request) });
		else this.#early.push(request);
	}

	/**
	 * lines answers a query of the source view about a run, if that run is on the stage.
	 * @param {string} uri @param {object} query @param {number} branch @returns {Promise<Answer>}
	 */
	lines(uri, query, branch) {
		if (this.#endText) return Promise.reject(new Error(this.#endText));
		this.send({ type: "lines", uri, query, branch });
		return new Promise((resolve, reject) => { this.#queries.push({ resolve, reject }); });
	}

	/**
	 * transport returns a transport for connection/carrier.js. The worker serves one run at a time,
	 * so the transport supersedes all earlier ones.
	 */
	transport() {
		/** @type {Receiver | null} */ let mine = null;
		return {
			start: (/** @type {Receiver} */ receiver) => {
				mine = receiver;
				this.#stage = receiver;
				if (this.ready) queueMicrotask(() => receiver.open());
			},
			send: (/** @type {ArrayBuffer} */ frame) => {
				if (this.#stage === mine) this.#worker.postMessage(frame, [frame]);
			},
			close: () => { if (this.#stage === mine) this.#stage = null; },
		};
	}

	/**
	 * end terminates the worker, and tells the stage and the owner why.
	 * @param {string} text @param {number} culprit the ID of the job whose code is the cause, or 0
	 */
	end(text, culprit) {
		if (this.#endText) return;
		this.#endText = text;
		this.#worker.terminate();
		this.#watchdog.stop();
		this.#stage?.lost(text);
		for (const query of this.#queries.splice(0)) query.reject(new Error(text));
		this.#owner.ended(text, culprit);
	}

	/** @param {string | undefined} details */
	#fail(details) {
		console.info("raftarium: the lab's worker has ended:", details);
		this.end(this.ready ? CRASHED : NOT_LOADED, 0);
	}

	/** @param {any} data */
	#receive(data) {
		if (this.#endText) return;
		this.#watchdog.heard();
		if (data instanceof ArrayBuffer) this.#stage?.frame(new Uint8Array(data));
		else if (data.died !== undefined) this.#fail(data.died);
		else if (data.response) this.#respond(JSON.parse(data.response));
	}

	/** @param {any} response */
	#respond({ type, id, update, answer, error }) {
		if (type === "loaded") {
			this.ready = true;
			for (const request of this.#early.splice(0)) this.send(request);
			this.#stage?.open();
			cacheForOffline().catch(reason => console.info("raftarium: the lab is not cached:", reason.message));
		} else if (type === "heartbeat") {
			this.runningJob = id;
			this.#watchdog.start();
		} else if (type === "pong") {
			this.#watchdog.stop();
		} else if (type === "update") {
			this.#owner.update(id, update);
		} else if (error) {
			this.#queries.shift()?.reject(new Error(error));
		} else {
			this.#queries.shift()?.resolve(answer);
		}
	}
}

/** cacheForOffline makes the static site's service worker cache the lab. */
async function cacheForOffline() {
	if (document.documentElement.dataset.site) await (await fetched("offline/offline", false)).keepLab();
}
