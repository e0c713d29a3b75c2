// The mode of the main page inside the frame of an answer (/?embed=answer). The answer's page hands
// over the run and shows the captions (answer.js). The event "step" reports how many steps remain,
// including the current one. A caption describes what has happened up to its time, so a step is
// current until playback has passed that time.

import { args } from "../../commands/intents.js";
import { ask, board, modes, send } from "../../page/page.js";
import { api } from "../../start/ready.js";
import { Watching } from "../scenarios/watching.js";

/** @typedef {import("../../page/mode.js").Tour & {hasLeadIn: boolean}} Tour */

/** READING_MILLIS is how long playback pauses at the picture that a caption describes. */
const READING_MILLIS = 2500;

class AnswerRun extends Watching {
	#frame;
	#run;
	#reported = -1;
	/** @type {number | undefined} the time of the step that playback is approaching */
	#target;
	#readingTimer = 0;

	/** @param {HTMLElement} frame @param {Tour} run */
	constructor(frame, run) {
		super("answer");
		this.#frame = frame;
		this.#run = run;
	}

	/** @param {string} uri */
	owns(uri) { return uri === this.#run.uri; }

	async open() {
		const { uri } = this.#run;
		const { accepted, why } = await send("open", args(/** @type {any} */ ({ type: "open", uri })));
		if (!accepted) throw new Error(why);
		await this.pauseAt(this.start);
		this.tour = this.#run;
		this.#target = this.start;
		this.render(board.view);
		return true;
	}

	get start() { return this.#run.steps[0].at; }

	/** @param {import("../../page/mode.js").Intent} intent */
	takes(intent) {
		if (["playTo", "hold", "seek", "stepOn", "stepBack"].includes(intent.type)) {
			clearTimeout(this.#readingTimer);
			this.#target = undefined;
		}
		if (intent.type !== "playTo") return super.takes(intent);
		this.#playStep();
		this.#target ??= this.start; // Replay has requested a seek to the start
		return true;
	}

	/** playStep plays to the next step, if there is one. */
	#playStep() {
		this.#target = this.#run.steps.find(step => step.at > board.view.time.at)?.at;
		if (this.#target !== undefined) ask({ type: "playTo", time: this.#target });
	}

	/** @param {View} view */
	render(view) {
		if (!this.tour) return;
		super.render(view);
		if (view.time.at === this.#target) {
			const isLeadIn = this.#run.hasLeadIn && this.#target === this.start;
			this.#target = undefined;
			this.#readingTimer = setTimeout(() => this.#playStep(), isLeadIn ? 0 : READING_MILLIS);
		}
		const remaining = Math.max(1, this.#run.steps.filter(step => step.at >= view.time.at).length);
		if (remaining === this.#reported) return;
		this.#reported = remaining;
		this.#frame.dispatchEvent(new CustomEvent("step", { detail: remaining }));
	}
}

/** start enters the mode, and returns the time of the first step. @param {HTMLElement} frame */
export function start(frame) {
	const run = JSON.parse(frame.dataset.tour ?? "");
	api.ready.catch(() => frame.dispatchEvent(new Event("failed")));
	modes.start(new AnswerRun(frame, run));
	return run.steps[0].at;
}
