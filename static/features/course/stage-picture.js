// Shows the course's steps on the stage, where the real core simulates them.

import { args } from "../../commands/intents.js";
import { board, send } from "../../page/page.js";
import { api } from "../../start/ready.js";

/** @typedef {import("./steps.js").Step} Step */

const DETOUR_SPEED = 1 / 6; // an election timeout of the course passes in about 15 seconds

/** branched reports whether the visitor has changed the run that was opened. @param {any} view */
export const branched = view => view.branches.length > 1 && !view.branches[0].on;

/** tell sends an intent to the stage, and throws if it is refused. @param {any} intent */
export async function tell(intent) {
	const { accepted, why, link } = await send(intent.type, args(intent));
	if (!accepted) throw new Error(why);
	return link;
}

/** StagePicture drives the stage. A call of show or play cancels the one before it. */
export class StagePicture {
	#data;
	#call = 0;     // counts calls of show, play and stop
	#opened = "";  // the source's URI while it is one of the course's runs
	#run = -1;

	/** @param {import("./steps.js").Data} data */
	constructor(data) { this.#data = data; }

	/** show pauses the stage at a step. It resolves with false if it was cancelled.
	 * @param {Step} step */
	async show(step) {
		const call = ++this.#call;
		if (this.#run !== step.run || board.view.source.uri !== this.#opened || branched(board.view)) {
			const uri = this.#data.runs[step.run].uri.replace(/&at=\d+/, `&at=${step.at}`);
			this.#run = -1;
			await tell({ type: "open", uri });
			if (call !== this.#call) return false;
			[this.#run, this.#opened] = [step.run, uri];
		}
		await Promise.all([
			tell({ type: "hold" }),
			tell({ type: "seek", time: step.at }),
			tell({ type: "layout", layout: step.layout }),
			tell({ type: "filter", hidden: [...step.hidden, ...this.#data.messages] }),
			tell({ type: "spotlight", spotlight: step.spotlight }),
		]);
		return this.#reach(call, time => time === step.at);
	}

	/** play plays a step that is shown. It resolves at the end, with false if it was cancelled.
	 * @param {Step} step */
	async play(step) {
		const call = ++this.#call;
		await Promise.all([
			this.#unpause(step),
			tell({ type: "speed", factor: (step.until - step.at) / 1e6 / step.seconds }),
			tell({ type: "playTo", time: step.until }),
		]);
		return this.#reach(call, time => time >= step.until);
	}

	/** runFreely lets a detour from a step play on without an end. @param {Step} step */
	async runFreely(step) {
		this.stop();
		await Promise.all([this.#unpause(step), tell({ type: "speed", factor: DETOUR_SPEED }), tell({ type: "play" })]);
	}

	/** @param {Step} step */
	#unpause(step) {
		return Promise.all([tell({ type: "spotlight", spotlight: "" }), tell({ type: "filter", hidden: step.hidden })]);
	}

	/** stop cancels the last call of show or play. */
	stop() { this.#call++; }

	/**
	 * @param {number} call
	 * @param {(time: number) => boolean} arrived
	 * @returns {Promise<boolean>}
	 */
	#reach(call, arrived) {
		return new Promise(resolve => {
			const check = () => {
				if (call === this.#call && !arrived(board.view.time.at)) return;
				off();
				resolve(call === this.#call);
			};
			const off = api.on("view", check);
			check();
		});
	}
}
