// Shows the still pictures of two steps side by side, over the canvas.

import * as theme from "../../page/theme.js";
import { element, html } from "../../text/html.js";
import { translateLabels } from "../sharing/picture-labels.js";
import { stillsFor } from "./still-picture.js";

/** BesidePictures is hidden unless the current step has figures. */
export class BesidePictures {
	#box = /** @type {HTMLElement} */ (element(html`<div id="beside" hidden></div>`));
	/** @type {import("./steps.js").Step | null} */ #step = null;
	#parent;

	/** @param {Element} parent */
	constructor(parent) {
		this.#parent = parent;
		parent.append(this.#box);
		const redraw = () => this.#step?.beside && this.show(this.#step).catch(console.error);
		new ResizeObserver(redraw).observe(parent);
		theme.onChange(redraw);
	}

	/** @param {import("./steps.js").Step | null} step */
	async show(step) {
		this.#step = step;
		const pictures = step?.beside && await stillsFor(this.#parent, "beside");
		if (this.#step !== step) return;
		this.#box.hidden = !pictures;
		this.#box.replaceChildren(...(step?.beside ?? []).map(({ step: id, label }) => {
			const figure = /** @type {Element} */ (element(html`
				<figure><figcaption>${label}</figcaption><div aria-hidden="true"></div></figure>`));
			// The SVG comes from our own build, and contains no user-supplied text.
			figure.children[1].innerHTML = pictures?.[id] ?? "";
			translateLabels(figure.children[1]);
			return figure;
		}));
	}
}
