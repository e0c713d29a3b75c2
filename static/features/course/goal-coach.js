// The client of internal/coach, which runs in the kit (wasm/kit/coach.go). One worker simulates
// moves and serves their runs to the stage. A second one searches for hints, so that a search never
// delays the stage.

import { transports } from "../../connection/carrier.js";
import { startWorker } from "../../start/parts.js";
import { built } from "../../start/ready.js";

/** @typedef {import("./steps.js").Goal & {uri: string, at: number}} Task see coach.Task */
/**
 * @typedef {{move: string, uri: string, from: number, until: number, reached: boolean,
 *   failed: boolean, text: string[], spotlight: string}} Turn see coach.Turn
 */
/** @typedef {{route: string[], text: string[]}} Advice see coach.Advice */
/** @typedef {{open(): void, frame(bytes: Uint8Array): void, lost(text: string): void}} Receiver */

/** CoachWorker answers requests in order. If its worker fails, the next request starts a new one. */
class CoachWorker {
	/** @type {Worker | null} */ #worker = null;
	/** @type {Receiver | null} */ #stage = null;
	/** @type {{resolve(result: any): void, reject(error: Error): void}[]} */ #pending = [];

	start() {
		if (this.#worker) return this.#worker;
		const worker = this.#worker = startWorker();
		worker.onmessage = ({ data }) => this.#receive(data);
		worker.onerror = ({ message }) => this.#fail(message || "It could not be started.");
		built.then((/** @type {any} */ { kit }) => worker.postMessage({ engine: kit.url }));
		return worker;
	}

	/** @param {object} request @returns {Promise<any>} */
	ask(request) {
		this.start().postMessage(request);
		return new Promise((resolve, reject) => { this.#pending.push({ resolve, reject }); });
	}

	/** transport returns a connection for the stage, which replaces the previous one. */
	transport() {
		/** @type {Receiver | null} */ let mine = null;
		return {
			start: (/** @type {Receiver} */ receiver) => {
				this.#stage = mine = receiver;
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
		if (message instanceof ArrayBuffer) this.#stage?.frame(new Uint8Array(message));
		else if (message.died !== undefined) this.#fail(message.died);
		else if (message.coached?.error) this.#pending.shift()?.reject(new Error(message.coached.error));
		else if (message.coached) this.#pending.shift()?.resolve(message.coached);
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

const mover = new CoachWorker(), searcher = new CoachWorker();

/** startCoach loads the coach before the first move needs it. */
export const startCoach = () => void mover.start();

/**
 * simulate returns the result of a move.
 * @param {Task} coach @param {string[]} history @param {string} move
 * @returns {Promise<Turn>}
 */
export const simulate = (coach, history, move) => mover.ask({ coach, history, move });

/**
 * advise searches for a route to the goal.
 * @param {Task} coach @param {string[]} history
 * @param {string[]} previous the route that was advised before the last move
 * @returns {Promise<Advice>}
 */
export const advise = (coach, history, previous) => searcher.ask({ coach, history, previous });

/**
 * serve returns the URI of a move's run at the given time. The stage gets that run from the coach's
 * worker, which saves starting a worker for each move.
 * @param {Turn} turn @param {number} time
 */
export function serve(turn, time) {
	const uri = turn.uri.replace(/&at=\d+/, `&at=${time}`);
	transports.sim = wanted => (wanted === uri ? mover.transport() : null);
	return uri;
}
