// The sheet of the space-time diagram: a canvas with a lane for each node, their names at its left,
// and the tip at what is pointed at.

import { pool, setAttr, setText } from "../../text/html.js";
import { fit, palette } from "../../panels/time/lane-pen.js";
import { FILTERS } from "../../commands/filters.js";
import { paint } from "./space-time-pen.js";
import { Signs } from "./space-time-signs.js";
import { CLIENTS } from "./space-time-weave.js";

/** TOP is the height of the scale, in CSS pixels. */
export const TOP = 26;

const FOLDED = 18;       // CSS pixels of a lane that is hidden
const NEAR = 8;          // CSS pixels from a line that still mean it

/** The chip that a sign of the list of events belongs to. */
const MARKED = { append: "append", commit: "append", preVote: "vote", vote: "vote",
	transfer: "vote", snapshot: "snapshot", client: "client" };

/** hides reports whether the chips that are off hide a mark or a message. */
export const hides = (off, it) => (it.cls
	? FILTERS.some(c => off.has(c.name) && c.classes.includes(it.cls)) : off.has(MARKED[it.icon]));

/** Sheet draws the diagram, and knows what stands where in it. */
export class Sheet {
	#element;
	#canvas;
	#folded = new Set();   // nodes whose lanes are hidden
	#hit = { lines: [], marks: [] };
	#colours = null;
	#signs = new Signs();

	constructor(element) {
		this.#element = element;
		this.#canvas = element.querySelector("canvas");
	}

	get width() { return Math.max(1, this.#canvas.clientWidth); }
	get height() { return Math.max(1, this.#canvas.clientHeight); }

	/** fold hides a node's lane, or shows it again. */
	fold(id) {
		if (!this.#folded.delete(id)) this.#folded.add(id);
	}

	/** folds reports whether a node's lane is hidden. */
	folds(id) { return this.#folded.has(id); }

	/**
	 * draw shows a scene.
	 * @param {object} scene {nodes, weave, window, cone, head, edge, beats, off, judged}
	 */
	draw({ nodes, weave, window, cone, head, edge, beats, off, judged }) {
		const [w, h] = [this.width, this.height];
		const rows = this.#rows(nodes, weave, h);
		this.#name(rows, nodes, judged);
		const { from, length } = window;
		this.#colours = palette(this.#element, this.#colours);
		this.#hit = paint(fit(this.#canvas, w, h), { w, h, top: TOP, from, length, x: t => window.x(t, w),
			rows, weave, cone, head, edge, beats, c: this.#colours, signs: this.#signs,
			hides: it => hides(off, it) });
	}

	/** rows are the lanes from above: the clients, if any asked, and the nodes. */
	#rows(nodes, weave, h) {
		const ids = nodes.filter(n => !n.gone || weave.lanes.some(l => l.id === n.id))
			.map(n => n.id);
		const clients = weave.messages.some(m => m.cls === "client");
		const all = clients ? [CLIENTS, ...ids] : ids;
		const small = all.filter(id => this.folds(id)).length;
		const pitch = (h - TOP - small * FOLDED) / Math.max(1, all.length - small - (clients
			&& !this.folds(CLIENTS) ? 0.35 : 0));
		let top = TOP;
		return all.map(id => {
			const hidden = this.folds(id);
			const room = hidden ? FOLDED : id === CLIENTS ? pitch * 0.65 : pitch;
			const y = Math.round(top + room / 2) + 0.5;
			top += room;
			const thin = id === CLIENTS ? 2 : Math.min(7.5, pitch * 0.16);
			return { id, hidden, y, pitch: room, thin, thick: thin + 4 };
		});
	}

	#name(rows, nodes, judged) {
		const buttons = pool(this.#element.querySelector(".names"), rows.length, () => {
			const b = document.createElement("button");
			b.type = "button";
			b.append(...["span", "i", "small"].map(tag => document.createElement(tag)));
			return b;
		});
		rows.forEach((row, i) => {
			const node = nodes.find(n => n.id === row.id);
			const name = row.id === CLIENTS ? "clients" : node?.name ?? "S" + row.id;
			const b = buttons[i];
			const told = row.id === CLIENTS && !row.hidden ? judged : null;
			[name, told?.sign ?? "", told?.word ?? ""].forEach((text, k) => setText(b.children[k], text));
			setAttr(b, "data-status", told?.status);
			setAttr(b, "data-id", row.id);
			setAttr(b, "aria-pressed", String(!row.hidden));
			setAttr(b, "data-leader", node?.role === "leader" && node.alive && !node.silent);
			setAttr(b, "title", row.hidden ? `Show ${name} again` : `Hide ${name} and its messages`);
			b.style.setProperty("--y", row.y + "px");
		});
	}

	/** at is what stands at a place: a mark, else the nearest message, else nothing. */
	at(x, y) {
		const mark = this.#hit.marks.findLast(m => Math.hypot(m.x - x, m.y - y) < NEAR + 2);
		if (mark) return mark.mark;
		let best = null;
		let least = NEAR;
		for (const l of this.#hit.lines) {
			const d = away(x, y, l) + (l.strong ? 0 : 3);
			if (d < least) [best, least] = [l.m, d];
		}
		return best;
	}

	/** tip shows a text beside a place; without one it goes. */
	tip(text = "", x = 0, y = 0) {
		const tip = this.#element.querySelector(".tip");
		tip.hidden = !text;
		if (!text) return;
		setText(tip, text);
		const half = tip.offsetWidth / 2;
		const left = Math.max(half + 4, Math.min(this.width - half - 4, x));
		const below = y + 26 + tip.offsetHeight < this.height;
		tip.style.translate = `calc(${left}px - 50%) ${below ? y + 18 : y - tip.offsetHeight - 12}px`;
	}
}

// away is how far a place is from a line.
function away(x, y, { x1, y1, x2, y2 }) {
	const [dx, dy] = [x2 - x1, y2 - y1];
	const part = Math.max(0, Math.min(1, ((x - x1) * dx + (y - y1) * dy)
		/ Math.max(1, dx * dx + dy * dy)));
	return Math.hypot(x - x1 - part * dx, y - y1 - part * dy);
}
