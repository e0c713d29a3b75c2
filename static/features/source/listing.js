// The listing of one source file, with the lines of an execution marked and their effects beside them.

import { fill, html, setAttr } from "../../text/html.js";
import { marksOf } from "./marks.js";
import { colouredLines } from "./syntax.js";

const MAX_ROWS = 4000; // of a longer file, only the part around the current line is listed
const MAX_INDENT = 20; // columns

/** Listing draws into a scrolling element. It keeps the rows while the file stays the same. */
export class Listing {
	#box;
	#file = "";
	#text = "";
	#first = 1; // the number of the first listed line
	#count = 0; // the number of lines in the file
	/** @type {Element[]} */ #marked = [];

	/** @param {HTMLElement} box */
	constructor(box) { this.#box = box; }

	/** clear removes the marks of the last execution. */
	clear() {
		for (const row of this.#marked.splice(0)) {
			for (const name of ["data-run", "data-index", "data-wrong", "aria-current"]) row.removeAttribute(name);
			row.querySelector(".effects")?.replaceChildren();
		}
	}

	/**
	 * show marks the lines of an execution that are in the same file as the current line.
	 * @param {import("./run-view.js").Moment} moment
	 */
	show(moment) {
		const { execution, index, text } = moment;
		const { file = "", line: current = 1 } = execution.lines[index];
		if (file !== this.#file || text !== this.#text || (current <= this.#count && !this.#row(current))) {
			this.#list(file, text, current);
		}
		this.clear();
		for (const mark of marksOf(moment)) {
			const row = this.#row(mark.line);
			if (!row) continue;
			for (const [name, value] of Object.entries(mark.attributes)) setAttr(row, name, value);
			setAttr(row, "data-index", mark.nextIndex);
			fill(row.querySelector(".effects"), mark.effects);
			this.#marked.push(row);
		}
	}

	/** reveal scrolls to the current line. */
	reveal() {
		const row = /** @type {HTMLElement | null} */ (this.#box.querySelector("[aria-current]"));
		if (row) centerRow(this.#box, row);
	}

	/** @param {number} line */
	#row(line) { return this.#box.children[line - this.#first]; }

	/** @param {string} file @param {string} text @param {number} current */
	#list(file, text, current) {
		const lines = colouredLines(file, text);
		[this.#file, this.#text, this.#count] = [file, text, lines.length];
		this.#first = Math.max(1, Math.min(current - MAX_ROWS / 2, lines.length - MAX_ROWS + 1));
		this.#box.style.setProperty("--digits", String(String(lines.length).length));
		fill(this.#box, html`${lines.slice(this.#first - 1, this.#first - 1 + MAX_ROWS).map((line, i) =>
			html`<div><span class="number">${this.#first + i}</span><code translate="no">${line}</code><span
				class="effects"></span></div>`)}`);
		// The rest of a wrapped line is indented further than its start. A tab is two columns wide.
		for (const code of this.#box.querySelectorAll("code")) {
			const indent = code.textContent.replaceAll("\t", "  ").search(/\S/);
			if (indent > 0) code.style.setProperty("--indent", `${Math.min(indent, MAX_INDENT)}ch`);
		}
	}
}

/**
 * centerRow scrolls a row to the middle of its box, unless it is well within view.
 * @param {HTMLElement} box @param {HTMLElement} row
 */
export function centerRow(box, row) {
	const { scrollTop, clientHeight } = box;
	const top = row.offsetTop - scrollTop, margin = clientHeight / 6;
	if (top < margin || top + row.offsetHeight > clientHeight - margin) {
		box.scrollTop = row.offsetTop - Math.max(0, clientHeight - row.offsetHeight) / 2;
	}
}
