// Fetches the source files and the executed lines of a run from `raftarium lab`, for the source view.

import { keyFor } from "../../addresses/keys.js";

/** @typedef {import("../source/follower.js").Program} Program */

const UNREACHABLE = "The lines could not be loaded from the lab. Check that it is running, and reload the page.";

/** @implements {Program} */
export class LabProgram {
	/** identifies this page's connection to the run; see runUri */
	viewer = crypto.getRandomValues(new Uint32Array(4)).join("-");
	#run;
	#requests = new AbortController();
	/** @type {Map<string, Promise<string>>} source text by file name */ #files = new Map();

	/** @param {string} run */
	constructor(run) { this.#run = run; }

	/** @param {string} file */
	text(file) {
		const text = this.#files.get(file) ?? this.#post("file", { file }).then(answer => answer.text);
		this.#files.set(file, text);
		text.catch(() => this.#files.delete(file)); // the next call tries again
		return text;
	}

	/** @param {import("../source/follower.js").Query} query @param {number} branch */
	lines(query, branch) { return this.#post("lines", { ...query, branch, viewer: this.viewer }); }

	/** close cancels all current and future requests. */
	close() { this.#requests.abort(); }

	/** @param {string} path @param {object} query */
	async #post(path, query) {
		// With the page's own policy, no-referrer, a browser may send "null" as the Origin header.
		const response = await fetch(`v1/lab/runs/${this.#run}/${path}`, { method: "POST", referrerPolicy: "same-origin",
			headers: { Authorization: `Bearer ${keyFor(location.href)}` },
			body: JSON.stringify(query), signal: this.#requests.signal }).catch(() => null);
		if (!response?.ok) throw new Error(UNREACHABLE);
		return response.json();
	}
}
