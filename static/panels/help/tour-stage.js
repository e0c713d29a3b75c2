// Sets up the stage for the lesson that is shown: its pace, its layout and what is highlighted.

import { stepAt, strayed } from "./tour-progress.js";

/** @typedef {{at: number, named?: string, spotlight?: string}} Step */
/** @typedef {{steps: Step[], layout?: string, left?: number}} Tour */
/** @typedef {{time: {at: number, playing: boolean}, branches: {on: boolean}[]}} View */

/**
 * spotlightAt returns what to highlight. What a caption merely names is highlighted only while the
 * step waits to be played, because highlighting dims the rest, where the action may be.
 * @param {Step[]} steps
 * @param {View["time"]} time
 */
export function spotlightAt(steps, { at, playing }) {
	const step = steps[stepAt(steps, at)];
	return step.spotlight ?? (!playing && at <= step.at ? step.named ?? "" : "");
}

/** TourStage sends the stage an intent whenever the lesson needs a different setting. */
export class TourStage {
	#send;
	/** @type {Tour | null} whose caption times the player has */
	#paced = null;
	/** @type {Tour | null} */
	#laidOut = null;
	#spotlight = "";

	/** @param {(type: string, detail: object) => void} send */
	constructor(send) { this.#send = send; }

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
	}
}
