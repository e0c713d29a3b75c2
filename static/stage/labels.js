// Short strings as coverage, drawn in the page's own font, for the stage's atlas.

import { spoken } from "../text/html.js";

const box = document.createElement("canvas");
const pen = box.getContext("2d", { willReadFrequently: true });

const LONGEST = 96; // characters; the stage draws short marks, sentences stay in the document
let family = "";

const touch = matchMedia("(pointer: coarse)");

// Returns a text of the stage in the page's language, and worded for the visitor's pointer.
function wordsOf(text) {
	const english = touch.matches ? text : text.replace(/^tap(?=$| here$| one$)/, "click");
	return spoken.text(english).slice(0, LONGEST);
}

function fontOf(size, bold) {
	family ||= getComputedStyle(document.body).fontFamily;
	return `${bold ? 600 : 400} ${size}px ${family}`;
}

/**
 * measure returns the width of a string's label at font size 1, in the page's language.
 * @param {string} text
 * @param {boolean} bold
 */
export const measure = (text, bold) => textWidth(wordsOf(text), bold);

/**
 * textWidth returns the width of an already translated text at font size 1.
 * @param {string} text
 * @param {boolean} bold
 */
export function textWidth(text, bold) {
	const size = 13; // some system fonts are wider at small sizes
	pen.font = fontOf(size, bold);
	return pen.measureText(text).width / size;
}

/**
 * label draws a string.
 * @param {string} text
 * @param {number} size of the font in device pixels
 * @param {boolean} bold
 * @returns {{w: number, h: number, alpha: Uint8Array}} coverage, row by row
 */
export function label(text, size, bold) {
	const words = wordsOf(text);
	const font = fontOf(size, bold);
	pen.font = font;
	const w = Math.max(1, Math.ceil(pen.measureText(words).width) + 2);
	const h = Math.max(1, Math.ceil(size * 1.4));
	if (box.width < w) box.width = w; // clears the canvas and forgets its font
	if (box.height < h) box.height = h;
	pen.clearRect(0, 0, w, h);
	pen.font = font;
	pen.fillStyle = "#fff";
	pen.fillText(words, 1, Math.floor((size * 21 + 10) / 20), w); // draw.Baseline
	const { data } = pen.getImageData(0, 0, w, h);
	const alpha = new Uint8Array(w * h);
	for (let i = 0; i < alpha.length; i++) alpha[i] = data[4 * i + 3];
	return { w, h, alpha };
}
