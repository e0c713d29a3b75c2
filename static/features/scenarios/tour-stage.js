// Applies the current lesson's pacing, layout and highlights to the cluster picture.

import { stepAt, strayed } from "../../panels/help/tour-progress.js";

/** @typedef {{at: number, named?: string, spotlight?: string}} Step */
/** @typedef {{steps: Step[], layout?: string, left?: number}} Tour */
/** @typedef {{time: {at: number, playing: boolean}, branches: {on: boolean}[]}} View */

/**
 * spotlightAt returns the tokens (see scene.ParseSpotlight) for the items to highlight at the given
 * time. Highlighting dims the rest of the picture, so items that a caption merely mentions are
 * highlighted only while playback is paused at the start of the step.
 * @param {Step[]} steps
 * @param {View["time"]} time
 */
export function spotlightAt(steps, { at, playing }) {
	const step = steps[stepAt(steps, at)];
	const named = step.named ?? "";
	// The writes that the text names stay unfolded while the step plays.
	const writes = named.split(" ").filter(token => token.includes("=")).join(" ");
	return step.spotlight ?? (!playing && at <= step.at ? named : writes);
}

/**
 * TourStage sends intents to update the picture's settings whenever the lesson's settings change.
 */
export class TourStage {
	#send;
	/** @type {Tour | null} the lesson whose caption times were last sent to the player */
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
