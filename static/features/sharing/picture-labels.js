// Translates the labels of SVG pictures that were laid out for English text when the page was built.

import { spoken } from "../../text/html.js";

const MIN_SCALE = 0.65; // narrower letters are hard to read

const pen = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));

/**
 * translateLabels translates the pictures in an element. A label that would outgrow its English text
 * is condensed, so that it stays inside its card.
 * @param {Element} root
 */
export function translateLabels(root) {
	for (const label of root.querySelectorAll("text")) {
		const font = (/** @type {string} */ name) => label.closest(`[font-${name}]`)?.getAttribute(`font-${name}`);
		pen.font = `${font("weight") ?? 400} ${font("size") ?? 12}px ${font("family") ?? "sans-serif"}`;
		const english = label.textContent ?? "";
		const width = pen.measureText(spoken.text(english)).width;
		const maxWidth = Math.max(pen.measureText(english).width, MIN_SCALE * width);
		if (width <= maxWidth) continue;
		label.setAttribute("textLength", maxWidth.toFixed(1));
		label.setAttribute("lengthAdjust", "spacingAndGlyphs");
	}
	/** @type {(root: Element) => void} */ (spoken.markup)(root);
}
