// Shows the course's steps as static SVG pictures in browsers without WebGL 2. The pictures are
// rendered at build time from the same simulations.

import { spoken } from "../../text/html.js";
import { translateLabels } from "../sharing/picture-labels.js";
import * as theme from "../../page/theme.js";
import { fetchJSON } from "./steps.js";

/** @typedef {import("./steps.js").Step} Step */

/** @type {Map<string, Promise<Record<string, string>>>} SVGs by step ID, for each file */
const files = new Map();

/**
 * stillsFor fetches the pictures that suit the shape of a box and the current theme.
 * @param {Element} box
 * @param {"course" | "beside"} set all steps, or those that are shown side by side
 */
export async function stillsFor(box, set) {
	const [dark] = theme.now();
	const size = box.clientWidth < 1.1 * box.clientHeight ? "upright" : "wide";
	const name = `${set}-${size}-${dark ? "dark" : "light"}`;
	if (!files.has(name)) files.set(name, fetchJSON(name));
	return files.get(name)?.catch(error => {
		files.delete(name); // retry at the next step
		throw error;
	});
}

/** StillPicture is a replacement for StagePicture that shows static pictures. */
export class StillPicture {
	#box = document.createElement("div");
	/** @type {Step | null} */ #step = null;

	/** @param {Element} parent */
	constructor(parent) {
		this.#box.id = "still";
		this.#box.role = "img";
		parent.append(this.#box);
		const redraw = () => this.#step && this.show(this.#step).catch(console.error);
		new ResizeObserver(redraw).observe(this.#box);
		theme.onChange(redraw);
	}

	/** @param {Step} step */
	async show(step) {
		this.#step = step;
		const pictures = await stillsFor(this.#box, "course");
		if (this.#step !== step) return false;
		// The SVG comes from our own build, and contains no user-supplied text.
		this.#box.innerHTML = pictures?.[step.id] ?? "";
		this.#box.ariaLabel = spoken.text(step.title);
		translateLabels(this.#box);
		return true;
	}

	/** play has nothing to animate: the next step's picture shows the result. */
	async play() { return true; }

	/** rewind has nothing to animate either: the card says that time was wound back. */
	async rewind() { return true; }

	stop() {}
}
