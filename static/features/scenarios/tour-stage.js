// Applies the current lesson's pacing, layout and highlights to the cluster picture.

import { stepAt, strayed } from "../../panels/help/tour-progress.js";

/** @typedef {{at: number, named?: string, spotlight?: string, playing?: string, hidden?: string[], question?: object}} Step */
/** @typedef {{steps: Step[], layout?: string, left?: number, hidden?: string[]}} Tour */

/**
 * spotlightAt returns the tokens (see scene.ParseSpotlight) for the items to highlight at the given
 * time. Highlighting dims the rest of the picture, so items that a caption merely mentions are
 * highlighted only while playback is paused at the start of the step.
 * @param {Step[]} steps
 * @param {View["time"]} time
 */
export function spotlightAt(steps, { at, playing }) {
	const step = steps[stepAt(steps, at)];
	const named = step.named?.split(" ") ?? [];
	// These tokens change the layout, so they apply at all times.
	const layout = named.filter(token => /^(show:|off:|on:|you$)/.test(token));
	const waits = !playing && at <= step.at, question = waits && step.question ? ["question"] : [];
	if (step.spotlight) return [step.spotlight, ...layout, ...question].join(" ");
	if (waits) return [...named, ...question].join(" ");
	// The writes that the text names stay unfolded while the step plays.
	return [...layout, ...named.filter(token => token.includes("=")), step.playing ?? ""].join(" ").trim();
}

/**
 * hiddenAt returns the elements (see scene.ParseHidden) that an exhibit leaves out of the picture.
 * It hides nothing once the visitor has changed the run.
 * @param {Tour | null} tour
 * @param {View} view
 */
function hiddenAt(tour, view) {
	if (!tour?.hidden || strayed(view, tour)) return [];
	const { at, playing } = view.time, step = tour.steps[stepAt(tour.steps, at)];
	return !playing && at <= step.at ? [...tour.hidden, ...step.hidden ?? []] : tour.hidden;
}

/**
 * TourStage sends intents to update the picture's settings whenever the lesson's settings change.
 */
export class TourStage {
	#send;
	#hide;
	/** @type {Tour | null} the lesson whose caption times were last sent to the player */
	#paced = null;
	/** @type {Tour | null} */
	#laidOut = null;
	#spotlight = "";
	#hidden = "";

	/**
	 * @param {(type: string, detail: object) => void} send
	 * @param {(hidden: string[]) => void} hide receives the elements that the lesson leaves out
	 */
	constructor(send, hide) {
		this.#send = send;
		this.#hide = hide;
	}

	/**
	 * update applies the settings of a lesson, or resets them if there is none.
	 * @param {Tour | null} tour
	 * @param {View} view
	 */
	update(tour, view) {
		const followed = tour && !strayed(view, tour) ? tour : null;
		if (followed !== this.#paced) {
			this.#paced = followed;
			this.#send("captions", { times: followed?.steps.map(step => step.at) ?? [] });
		}
		if (tour?.layout !== this.#laidOut?.layout) {
			this.#send("suggestLayout", { layout: tour?.layout ?? "auto" });
		}
		this.#laidOut = tour;
		const spotlight = followed ? spotlightAt(followed.steps, view.time) : "";
		if (spotlight !== this.#spotlight) {
			this.#spotlight = spotlight;
			this.#send("spotlight", { spotlight });
		}
		const hidden = hiddenAt(tour, view);
		if (hidden.join() !== this.#hidden) {
			this.#hidden = hidden.join();
			this.#hide(hidden);
		}
	}
}
