// The mode of the lesson or museum exhibit that is open. It plays the steps, remembers the
// answer to a question, and supplies the content of the card (features/course/course-card.js).

import { leftAt } from "../../addresses/uri.js";
import { carryOut } from "../../page/page-intents.js";
import { Mode } from "../../page/mode.js";
import { addressTo, board, modes, page, stageBox, tellSize, toast } from "../../page/page.js";
import { loadAskLinks } from "../../panels/help/answer-links.js";
import { ASTRAY, ended, stepAt, strayed } from "../../panels/help/tour-progress.js";
import { complete } from "../../panels/progress.js";
import { summon } from "../../start/on-demand.js";
import { endsGroup, notesOf, placeOf } from "./lesson-notes.js";
import { TourStage } from "./tour-stage.js";

/** @typedef {import("../../page/mode.js").Tour} Tour */

/** @param {string} type @param {object} [detail] */
const intend = (type, detail) => carryOut({ type, ...detail });

/** @type {Promise<unknown> | null} */
let cardLoaded = null;

/** loadCard adds the card to the page, if it is not there yet. */
export function loadCard() {
	cardLoaded ??= summon("course/course-card", document.body, board).then(card => {
		document.querySelector("#theatre")?.after(card);
		new ResizeObserver(tellSize).observe(card);
		loadAskLinks(); // so that the links do not appear later than the last step
	}, error => {
		cardLoaded = null; // retry with the next lesson
		throw error;
	});
	return cardLoaded;
}

/** Lesson shows this.tour beside Explore's panels. It stays current from one lesson to the next. */
export class Lesson extends Mode {
	#stage = new TourStage(intend, hidden => this.hide(hidden));
	/** @type {{tour: Tour, step: number, choice: number, judged?: boolean} | null} */
	#answer = null;
	/** @type {{pause: number, on: number, time: number} | null} the idle part of the playing step */
	#skip = null;
	#shown = false; // whether the card shows a lesson

	/** @param {string} [frame] */
	constructor(frame) { super("lesson", frame); }

	leave() {
		this.#stage.update(null, board.view);
		if (document.activeElement?.closest("course-card")) stageBox.focus({ preventScroll: true });
	}

	/** @param {string} uri */
	owns(uri) { return this.tour?.uri === uri; }

	toPlace() {
		if (!this.tour) return {};
		const { name, uri, left } = this.tour, { view } = board, mode = { type: "lesson", name, uri, left };
		// Playback would not stop at the end of the step, so a lesson is restored paused.
		if (!strayed(view, this.tour)) return { mode, playing: false };
		return { mode: { ...mode, forked: leftAt(this.tour, view.branches) } };
	}

	/** @param {import("../../page/mode.js").Intent} intent */
	takes({ type, act, of }) {
		if (type === "courseStep") this[/** @type {"answer" | "next"} */ (act)](of);
		else if (type === "tourNext" || type === "stepOn") this.next();
		else if (type === "stepBack") this.back();
		else return false;
		return true;
	}

	/** hide does nothing, because the visitor's own filters apply. @type {(hidden: string[]) => void} */
	hide() {}

	/** showAddress sets the page's URL to a lesson. @param {string} query */
	showAddress(query) { addressTo(query + (this.tour?.own && !modes.enclosing ? "&explore" : "")); }

	/** @returns {Tour | null} the lesson whose run is shown. Playback needs the run to be open. */
	get #openTour() {
		const { tour } = this;
		return tour?.uri === board.view.source.uri.split("#")[0] && !tour.opening ? tour : null;
	}

	/** @param {View} view */
	render(view) {
		const tour = this.#openTour;
		if (this.tour?.opening) return;
		this.#shown = Boolean(tour);
		this.#stage.update(tour, view);
		if (!tour) return;
		if (!cardLoaded) loadCard().catch(error => toast.say(error.message));
		const { at, playing } = view.time;
		const skip = this.#skip;
		if (skip && !playing && at === skip.pause) {
			this.#skip = null;
			intend("seek", { time: skip.on });
			intend("playTo", { time: skip.time });
		}
		this.#forgetAnswer(tour, view);
		if (!tour.museum && !tour.own && !strayed(view, tour) && at >= tour.steps.at(-1).at) complete(tour.name);
	}

	// Keeps an answer while its step plays and while its verdict is shown. A visitor who goes back
	// is asked again.
	/** @param {Tour} tour @param {View} view */
	#forgetAnswer(tour, view) {
		const answer = this.#answer, { at } = view.time;
		if (!answer) return;
		const judged = ended(/** @type {any} */ (tour), at) && tour.played === answer.step;
		const waits = !answer.judged && stepAt(tour.steps, at) === answer.step;
		const keep = answer.tour === tour && !strayed(view, tour) && (judged || waits);
		this.#answer = keep ? { ...answer, judged } : null;
	}

	/** @returns {import("../course/course-card.js").Content | null} what the card shows */
	get content() {
		const tour = this.#openTour, { view } = board;
		// The card keeps the previous lesson while the next one opens.
		if (!tour && this.tour?.opening && this.#shown) return { id: "", phase: "loading", place: "", title: "", text: "", terms: {}, next: "" };
		if (!tour) return null;
		const { at, playing } = view.time, { steps } = tour;
		const index = stepAt(steps, at), step = steps[index];
		const common = { id: `${tour.name}-${index + 1}`, place: placeOf(tour), title: tour.title, terms: {}, literal: tour.own };
		if (strayed(view, tour)) {
			return { ...common, phase: "detour", text: ASTRAY, next: "Back to the lesson", notes: notesOf(tour, false, view) };
		}
		const last = index === steps.length - 1, start = index === 0 && at <= step.at;
		const asks = Boolean(step.question) && !playing && at <= step.at;
		return { ...common, phase: playing && !last ? "playing" : "paused",
			count: `step ${index + 1} of ${steps.length}`,
			text: step.text,
			verdict: this.#verdict(tour),
			question: step.question?.text,
			answers: step.question?.answers,
			chosen: this.#answer?.step === index ? this.#answer.choice : undefined,
			notes: notesOf(tour, last, view),
			next: last ? onwardLabel(tour) : stepLabel(playing, asks),
			quiet: (playing && !last) || asks,
			canBack: !start,
			canReplay: !start || playing || tour.played === 0 };
	}

	/** @param {Tour} tour */
	#verdict(tour) {
		if (!this.#answer?.judged) return undefined;
		const { text: question, answers, right, why } = tour.steps[this.#answer.step].question;
		const correct = this.#answer.choice === right;
		const text = correct ? "✓ You were right." : `✗ Not quite: the answer is “${answers[right]}”.`;
		return { right: correct, question, text: `${text} ${why}` };
	}

	/** answer records the answer to the step's question, and plays the step. @param {number} choice */
	answer(choice) {
		const tour = this.#openTour, { at, playing } = board.view.time;
		if (!tour || (this.#answer && !this.#answer.judged && playing)) return;
		this.#answer = { tour, step: stepAt(tour.steps, at), choice };
		board.refresh();
		const follows = page.pupil && !page.pupil.alone; // the presenter then plays the step
		if (!follows && !playing) this.next();
	}

	/**
	 * next plays the current step, or jumps to its end if it is already playing. After the last
	 * step it opens the next lesson.
	 */
	next() {
		const tour = this.#openTour, { view } = board;
		if (!tour) return;
		if (strayed(view, tour)) {
			return tour.left === undefined ? intend("branch", { index: 0 }) : intend("tour", { name: tour.name });
		}
		const step = stepAt(tour.steps, view.time.at);
		if (step === tour.steps.length - 1) {
			if (modes.enclosing) return; // a presentation or an embedded frame stays on its lesson
			if (tour.next) intend("tour", { name: tour.next });
			else this.close();
		} else if (view.time.playing) {
			tour.played = step;
			this.#pauseAt(tour.steps[step + 1].at);
		} else {
			this.#play(tour, step, view.time.at);
		}
	}

	/** replay plays the step that is under way, or the one that has just ended, from its start. */
	replay() {
		const tour = this.#openTour, { view } = board;
		if (!tour || strayed(view, tour)) return;
		const { steps } = tour, current = stepAt(steps, view.time.at);
		const begun = view.time.at > steps[current].at && current < steps.length - 1;
		const step = begun ? current : Math.max(0, current - 1);
		intend("seek", { time: steps[step].at });
		this.#play(tour, step, steps[step].at);
	}

	/** back returns to the start of the current step, or else to the previous step. */
	back() {
		const tour = this.#openTour, { at } = board.view.time;
		if (!tour) return;
		const step = stepAt(tour.steps, at);
		tour.played = -1;
		this.#answer = null;
		this.#pauseAt(tour.steps[at > tour.steps[step].at ? step : Math.max(0, step - 1)].at);
	}

	/** twin opens the same run with the other rule: the right one, or the historical bug. */
	twin() { intend("tour", { name: this.tour?.twin }); }

	/** present starts the presenter mode. */
	present() { intend("present"); }

	/** close removes the captions and keeps the run. */
	close() {
		modes.explore(this.tour);
		toast.say("The run continues without captions. Press N to show them again.");
	}

	/** @param {number} time */
	#pauseAt(time) {
		this.#skip = null;
		intend("hold");
		intend("seek", { time });
	}

	/** @param {Tour} tour @param {number} step @param {number} from */
	#play(tour, step, from) {
		const time = tour.steps[step + 1].at, [pause, on] = tour.steps[step].skip ?? [];
		tour.played = step;
		this.#skip = pause > from ? { pause, on, time } : null;
		intend("playTo", { time: this.#skip?.pause ?? time });
	}
}

/** stepLabel returns the label of the main button before the last step. @param {boolean} playing @param {boolean} asks */
function stepLabel(playing, asks) {
	if (playing) return "Skip";
	return asks ? "Skip question" : "Play";
}

/** onwardLabel returns the label of the main button in the last step. @param {Tour} tour */
function onwardLabel(tour) {
	if (!tour.next) return "Done";
	if (tour.museum) return "Next bug";
	return endsGroup(tour) ? "Next group" : "Next lesson";
}
