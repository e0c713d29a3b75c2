// Connects the source view to the lab: it supplies the program, and shows the lines of the
// verdict's steps.

import { board } from "../../page/page.js";
import { lineText } from "../source/syntax.js";
import { isMarked } from "./story-player.js";

/** @typedef {import("./lab-link.js").Step} Step */
/** @typedef {import("../source/follower.js").Program} Program */

/** The window sizes at which the source fits beside the verdict, and beside the events. */
const FITS_VERDICT = "(min-width: 1000px) and (min-height: 500px) and (min-aspect-ratio: 1001/1000)";
const FITS_FULL_VIEW = "(min-width: 1200px) and (min-height: 500px)";

/** @param {Step} step @returns {number} the index of the line on which a step opens */
const mainLine = ({ lines = [] }) => Math.max(0, lines.findIndex(line => line.main));

/** LabSource controls the source view of the lab's page, or the editor of the levels. */
export class LabSource {
	/** @type {Program | null} null if the current result has no source */ program = null;
	#view;
	/** @type {Step | null} the step whose line was last shown */ #shownStep = null;
	/** @type {boolean | null} whether the last run had source; null before the first run */ #hadSource = null;

	/** @param {import("../source/run-view.js").RunView} view */
	constructor(view) { this.#view = view; }

	/**
	 * prepare is called before a run is opened.
	 * @param {Program | null} program @param {string} [noSource] why there is no program
	 */
	prepare(program, noSource = "") {
		this.program = program;
		this.#shownStep = null;
		this.#view.attach(null, noSource);
	}

	/**
	 * openIfItFits opens or closes the view for a new run. After a save with --watch, the view stays
	 * as the user left it.
	 * @param {boolean} hasSource
	 */
	openIfItFits(hasSource) {
		const fits = matchMedia(FITS_VERDICT).matches;
		if (this.#hadSource !== hasSource || !fits) this.#view.open = hasSource && fits;
		this.#hadSource = hasSource;
	}

	/** attach is called once the run is on the stage. */
	attach() { if (this.program) this.#view.attach(this.program); }

	/** enterFullView closes the view if it would hide the events. */
	enterFullView() { if (!matchMedia(FITS_FULL_VIEW).matches) this.#view.open = false; }

	/** forgetStep makes observe show the current step's line again. */
	forgetStep() { this.#shownStep = null; }

	/**
	 * observe shows the line of the story's current step, once the stage has reached the step.
	 * @param {import("./story-player.js").StoryPlayer} story
	 */
	observe({ steps, index, verdict }) {
		const step = steps[index], { at, seeking } = board.view.time;
		if (!step || step === this.#shownStep || seeking) return;
		if (at === step.atMicros || (isMarked(step) && at === verdict.atMicros)) this.#show(step, mainLine(step), false);
	}

	/**
	 * showLine opens the view at one of a step's lines, and moves the stage to that line's time.
	 * @param {Step} step @param {number} index
	 */
	showLine(step, index) {
		this.#view.open = true;
		this.#show(step, index, true);
		this.#view.focusLines();
	}

	/** @param {Step} step @param {number} index @param {boolean} movesStage */
	#show(step, index, movesStage) {
		const { follower } = this.#view, { server, atMicros } = step, line = step.lines?.[index];
		if (!follower) return;
		this.#shownStep = step;
		if (line) {
			follower.show({ find: "line", server, to: step.to, ...line }, { movesStage, wrong: line.wrong });
		} else if (server) {
			// The last line before a crash is of interest even if it had no effect.
			follower.show({ find: "latest", server, atMicros, effectOnly: !isMarked(step) });
		}
	}

	/**
	 * lineText returns the code at a line of the story, or "" if it is not available.
	 * @param {string} file @param {number} line
	 */
	async lineText(file, line) { return lineText(file, await this.program?.text(file).catch(() => "") ?? "", line); }
}
