// Plays back the steps that led to a violation (the verdict's story), pausing after each step.

import { ask, board } from "../../page/page.js";
import { api } from "../../start/ready.js";

const LEAD_IN_MICROS = 2000;  // shown before the first step
const WAIT_SECONDS = 0.8;     // wall time for playing up to the sending of a step's message
// The wall time for playing the flight of a step's message, or for playing up to a step that has no
// message.
const STEP_SECONDS = 1.4;
const READING_MILLIS = 900;   // pause after each step
const [SLOWEST, FASTEST] = [1 / 1000, 10]; // the supported range of playback speeds

/** isMarked reports whether a story opens on a step. @param {import("./lab-link.js").Step} step */
export const isMarked = step => Boolean(step.wrong || step.neutral);

/**
 * StoryPlayer tracks the current step and controls playback. Each call cancels the previous one.
 */
export class StoryPlayer {
	/** @type {"paused" | "playing" | "interrupted"} after "interrupted", play resumes at this step */
	phase = "paused";
	#call = 0;

	/** @param {import("./lab-link.js").Verdict} verdict */
	constructor(verdict) {
		this.verdict = verdict;
		this.steps = verdict.story ?? [];
		const marked = this.steps.findIndex(isMarked);
		/** the step that is shown; -1 before the first */
		this.index = marked >= 0 ? marked : this.steps.length - 1;
	}

	get #start() {
		const times = this.steps.map(step => (step.from ? step.sentAtMicros ?? 0 : step.atMicros));
		return Math.max(0, Math.min(this.verdict.atMicros, ...times) - LEAD_IN_MICROS);
	}

	/**
	 * goTo seeks to a step and pauses. Index -1 is the moment before the first step.
	 * @param {number} index
	 */
	goTo(index) {
		this.#begin("paused");
		this.index = Math.max(-1, Math.min(index, this.steps.length - 1));
		ask({ type: "hold" });
		return ask({ type: "seek", time: this.steps[this.index]?.atMicros ?? this.#start });
	}

	/** goToEnd seeks to the end of the failing run, which is at or after the last step, and pauses. */
	goToEnd() {
		this.goTo(this.steps.length - 1);
		return ask({ type: "seek", time: this.verdict.endMicros });
	}

	/** toggle pauses, continues after a pause, or plays the story from its start. */
	async toggle() {
		if (this.phase === "playing") {
			this.#begin("interrupted");
			return void ask({ type: "hold" });
		}
		const restart = this.phase === "paused";
		if (restart) this.goTo(-1);
		const call = this.#begin("playing");
		if (restart) await this.#waitUntil(call, time => time === this.#start);
		for (let i = Math.max(0, this.index); i < this.steps.length && call === this.#call; i++) {
			await this.#playStep(call, i);
		}
		await this.#playTo(call, this.verdict.endMicros, WAIT_SECONDS);
		if (call === this.#call) this.#begin("paused");
	}

	/** stop cancels step-by-step playback without seeking. */
	stop() { this.#begin("paused"); }

	/** @param {StoryPlayer["phase"]} phase */
	#begin(phase) {
		this.phase = phase;
		board.refresh();
		return ++this.#call;
	}

	// Steps may be microseconds or seconds apart, so the playback speed is set for each step.
	/** @param {number} call @param {number} index */
	async #playStep(call, index) {
		const { atMicros, sentAtMicros = 0 } = this.steps[index];
		this.index = index;
		board.refresh();
		await this.#playTo(call, sentAtMicros, WAIT_SECONDS);
		await this.#playTo(call, atMicros, STEP_SECONDS);
		await new Promise(resolve => setTimeout(resolve, READING_MILLIS));
	}

	/** @param {number} call @param {number} time @param {number} seconds how long it should take */
	async #playTo(call, time, seconds) {
		const distance = time - board.view.time.at;
		if (call !== this.#call || distance <= 0) return;
		ask({ type: "speed", factor: Math.max(SLOWEST, Math.min(FASTEST, distance / 1e6 / seconds)) });
		ask({ type: "playTo", time });
		await this.#waitUntil(call, now => now >= time);
	}

	/** @param {number} call @param {(time: number) => boolean} arrived @returns {Promise<void>} */
	#waitUntil(call, arrived) {
		return new Promise(resolve => {
			const check = () => {
				if (call === this.#call && !arrived(board.view.time.at)) return;
				off();
				resolve();
			};
			const off = api.on("view", check);
			check();
		});
	}
}
