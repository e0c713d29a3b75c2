// The scrolling part of the sequence diagram: the heads, the drawing, and a list with one entry for each
// row. The list lies over the drawing. Screen readers read it, and it shows the band of the current row.

import { pool, setAttr } from "../../text/html.js";
import { Sideways } from "./sideways.js";

/**
 * Picture is written by viz/internal/sequencepanel. Its texts are already translated.
 * @typedef {object} Picture
 * @property {number} run changes when another run or branch is shown
 * @property {[number, number]} events the ordinal of the first event, and the one after the last
 * @property {boolean} hasEarlier whether the history has events before these
 * @property {number} lastEpisode the row at which the last exchange of messages starts, usually a wait
 * @property {number} width may exceed that of the panel
 * @property {string} head an svg element
 * @property {string} body an svg element with each child on a line of its own
 * @property {string[]} notices
 * @property {{ordinal: number, top: number, height: number, text: string, isGap?: true, isViolation?: true}[]} rows
 * @property {number} [selected] the ordinal of the selected event
 * @property {number[]} [causes]
 * @property {number[]} [effects]
 */

/** @typedef {{ordinal: number, isGap?: true}} RowKey identifies a row from one picture to the next */
/** @typedef {RowKey & {y: number}} Place a row, and its position in the window */

const END_PIXELS = 4; // so near the end counts as the end, because scroll positions are rounded

/** @param {string} text an svg element, in which the stage's program has escaped all text */
const parse = text => new DOMParser().parseFromString(text, "image/svg+xml").documentElement;

/** eventsOf returns the ordinals of an item's events, with the one to inspect first. @param {SVGElement} item */
export const eventsOf = item => item.dataset.events?.split(" ").map(Number) ?? [];

/** Sheet shows pictures, and changes only the elements that differ from the previous one. */
export class Sheet {
	/** @type {Picture} */
	picture = { run: 0, events: [0, 0], hasEarlier: false, lastEpisode: 0, width: 0, head: "", body: "", notices: [], rows: [] };
	#scroller;
	#heads;
	#drawing = document.createElementNS("http://www.w3.org/2000/svg", "svg");
	/** @type {Map<string, Element>} the children of the drawing, by their markup */ #children = new Map();
	#zoom = 1;
	#inspectedRow = -1;
	/** @type {RowKey | undefined} the row at which the diagram was opened */ #openingRow;
	#endTop = 0; // the scroll position after the last call of scrollToEnd

	/** @param {HTMLElement} scroller */
	constructor(scroller) {
		this.#scroller = scroller;
		this.#heads = /** @type {HTMLElement} */ (scroller.querySelector(".heads"));
		this.list = /** @type {HTMLElement} */ (scroller.querySelector("ol"));
		this.list.after(this.#drawing);
		this.sideways = new Sideways(scroller);
	}

	/** size returns the width and the height that a picture has at a magnification. @param {number} zoom */
	size(zoom) {
		return [this.#scroller.clientWidth, this.#scroller.clientHeight].map(side => Math.floor(side / zoom));
	}

	/** show replaces the picture, and keeps the reader's place. @param {Picture} picture @param {number} zoom */
	show(picture, zoom) {
		const previous = this.picture, place = this.place();
		[this.picture, this.#zoom] = [picture, zoom];
		for (const part of [this.#heads, this.list.parentElement]) part?.style.setProperty("width", `${picture.width * zoom}px`);
		if (picture.head !== previous.head) this.#heads.replaceChildren(parse(picture.head));
		if (picture.body !== previous.body) this.#patchDrawing(picture.body);
		this.#renderList();
		this.#highlight();
		this.#scroller.style.scrollPaddingTop = `${this.#heads.offsetHeight}px`;
		if (picture.run !== previous.run) this.#openingRow = undefined;
		this.#padEnd();
		if (place) this.returnTo(place);
		this.sideways.update();
	}

	/** padEnd adds blank space below the rows if the opening row could not otherwise be scrolled to the top. */
	#padEnd() {
		const row = this.#openingRow && this.picture.rows[this.indexOf(this.#openingRow)];
		const height = row ? row.top * this.#zoom + this.#scroller.clientHeight - this.#heads.offsetHeight : 0;
		this.list.parentElement?.style.setProperty("min-height", `${height}px`);
	}

	/**
	 * startAtLastEpisode scrolls from the end of the rows to the start of their last exchange. It does
	 * nothing if the whole run is in view, and it keeps a violation or the inspected item in view.
	 */
	startAtLastEpisode() {
		const { rows, lastEpisode, hasEarlier } = this.picture, [from] = this.visibleRows();
		if (from === 0 && !hasEarlier) return;
		const important = rows.findIndex((row, i) => i >= from && (row.isViolation || i === this.#inspectedRow));
		if (important >= 0 && important < lastEpisode) return;
		this.#openingRow = rows[lastEpisode];
		this.#padEnd();
		this.scrollToRow(lastEpisode);
		if (important >= this.visibleRows()[1]) this.scrollToEnd();
	}

	/** inspectedRow is the row of the inspected item, or -1. */
	get inspectedRow() { return this.#inspectedRow; }

	/** indexOf returns the index of a row, or -1 if the picture does not have it. @param {RowKey} key */
	indexOf({ ordinal, isGap }) { return this.picture.rows.findIndex(row => row.ordinal === ordinal && row.isGap === isGap); }

	/** rowAt returns the row at a height in the window, or the last one above it. @param {number} y */
	rowAt(y) { return this.picture.rows.filter(({ top }, i) => i === 0 || this.#screenY(top) <= y).length - 1; }

	/** showsSelection reports whether the selected row is in view. */
	get showsSelection() {
		const [from, to] = this.visibleRows();
		return from <= this.#inspectedRow && this.#inspectedRow < to;
	}

	/**
	 * place returns the selected row if it is in view, or else the first visible one.
	 * @param {{skipGaps?: boolean}} [options] the summary and the details have different gaps
	 * @returns {Place | undefined}
	 */
	place({ skipGaps = false } = {}) {
		const from = this.showsSelection ? this.#inspectedRow : this.visibleRows()[0];
		const row = this.picture.rows.slice(from).find(({ isGap }) => !(skipGaps && isGap));
		return row && { ordinal: row.ordinal, isGap: row.isGap, y: this.#screenY(row.top) };
	}

	/** returnTo scrolls a row back to its place. If it is no longer drawn, the next row takes that place. @param {Place} place */
	returnTo({ ordinal, isGap, y }) {
		const { rows } = this.picture;
		const found = rows[this.indexOf({ ordinal, isGap })] ?? rows.find(row => row.ordinal >= ordinal);
		if (found) this.#scroller.scrollTop += this.#screenY(found.top) - y;
	}

	/** newestItem returns the text of a violation in the visible rows, or else the newest box. */
	newestItem() {
		const [from] = this.visibleRows();
		const violation = this.picture.rows.findIndex((row, i) => i >= from && row.isViolation);
		if (violation >= 0) return this.items(`.item[data-row="${violation}"]`)[0];
		const boxes = this.items("[data-box]"), lastRow = boxes.at(-1)?.dataset.row;
		return boxes.filter(box => box.dataset.row === lastRow).sort((a, b) => eventsOf(b)[0] - eventsOf(a)[0])[0];
	}

	/** @param {string} body */
	#patchDrawing(body) {
		const [open, ...rest] = body.trim().split("\n"), lines = [...new Set(rest.slice(0, -1))];
		const added = lines.filter(line => !this.#children.has(line));
		const parsed = parse(`${open}${added.join("")}</svg>`), elements = [...parsed.children];
		for (const { name, value } of parsed.attributes) if (name !== "xmlns") setAttr(this.#drawing, name, value);
		setAttr(this.#drawing, "aria-hidden", "true");
		setAttr(this.#drawing, "data-translated", true);
		const kept = new Set(lines);
		for (const [line, child] of this.#children) if (!kept.has(line) && this.#children.delete(line)) child.remove();
		added.forEach((line, i) => this.#children.set(line, elements[i]));
		let next = this.#drawing.firstElementChild;
		for (const line of lines) {
			const child = /** @type {Element} */ (this.#children.get(line));
			if (child === next) next = child.nextElementSibling;
			else this.#drawing.insertBefore(child, next);
		}
	}

	#renderList() {
		const { rows } = this.picture;
		const entries = pool(this.list, rows.length, (/** @type {number} */ i) =>
			Object.assign(document.createElement("li"), { id: `sequence-row-${i}`, translate: false }));
		rows.forEach(({ top, height, text }, i) => {
			const entry = /** @type {HTMLElement} */ (entries[i]);
			setAttr(entry, "role", "option");
			if (entry.ariaLabel !== text) entry.setAttribute("aria-label", text);
			entry.style.top = `${top * this.#zoom}px`;
			entry.style.height = `${height * this.#zoom}px`;
		});
	}

	/** highlight marks the inspected item, and its causes and effects. */
	#highlight() {
		const { selected = -1, causes, effects } = this.picture;
		const [isCause, isEffect] = [causes, effects].map(list => Set.prototype.has.bind(new Set(list)));
		const items = this.items(".item");
		this.#inspectedRow = Number(items.find(item => eventsOf(item).includes(selected))?.dataset.row ?? -1);
		for (const item of items) {
			const events = eventsOf(item);
			let mark = null;
			if (events.includes(selected)) mark = "selected";
			else if (events.some(isCause)) mark = "cause";
			else if (events.some(isEffect)) mark = "effect";
			setAttr(item, "data-mark", mark);
		}
		setAttr(this.#drawing, "data-selection", this.#inspectedRow >= 0);
	}

	/** items returns the elements of the drawing that match. @param {string} selector @returns {SVGElement[]} */
	items(selector) { return [.../** @type {NodeListOf<SVGElement>} */ (this.#drawing.querySelectorAll(selector))]; }

	/** screenY converts a height in the drawing to one in the window. @param {number} y */
	#screenY(y) { return this.list.getBoundingClientRect().top + y * this.#zoom; }

	/** visibleRows returns the first row whose middle is in view, and the row after the last such one. */
	visibleRows() {
		const origin = this.#screenY(0), { rows } = this.picture;
		return [this.#heads, this.#scroller].map(box => box.getBoundingClientRect().bottom)
			.map(edge => rows.filter(({ top, height }) => origin + (top + height / 2) * this.#zoom < edge).length);
	}

	get isAtEnd() {
		const { scrollHeight, scrollTop, clientHeight } = this.#scroller;
		return scrollHeight - scrollTop - clientHeight <= END_PIXELS;
	}

	/** scrollToEnd does nothing near the end, where it would cancel a scroll that the visitor has just begun. */
	scrollToEnd() {
		if (!this.isAtEnd) this.#scroller.scrollTop = this.#scroller.scrollHeight;
		this.#endTop = this.#scroller.scrollTop;
	}

	/** hasMoved reports whether the sheet has been scrolled since the last call of scrollToEnd. */
	get hasMoved() { return this.#scroller.scrollTop !== this.#endTop; }

	scrollToTop() { this.#scroller.scrollTop = 0; }

	/** scrollToRow puts a row just below the heads, or as high as possible. @param {number} row */
	scrollToRow(row) {
		const top = this.picture.rows[row]?.top;
		if (top !== undefined) this.#scroller.scrollTop += this.#screenY(top) - this.#heads.getBoundingClientRect().bottom;
	}

	/** reveal scrolls a row into view. @param {number} row */
	reveal(row) {
		if (row === 0) this.scrollToTop();
		else if (row === this.picture.rows.length - 1) this.scrollToEnd();
		this.list.children[row].scrollIntoView({ block: "nearest" });
	}
}
