// What all cards have in common that are opened and put away again.

import { openLayer, returnFocus } from "../commands/escape.js";
import { Panel } from "./panel.js";

// In CSS pixels:
const GAP = 14;   // between a card and what it is about
const EDGE = 8;   // and the stage's edge

/**
 * Card is closed by its button and by Escape, and then gives the focus back to who had it. Up and down
 * go through what can be done in it; where that is a menu Tab leaves it, and Home and End go far.
 */
export class Card extends Panel {
	#back = null; // what had the focus

	build() {
		this.hidden = true;
		this.listen("click", ".close", () => this.close());
		this.addEventListener("keydown", e => this.#key(e));
	}

	get open() { return !this.hidden; }

	/**
	 * enter shows the card, and focuses first unless that is null. By default it focuses the card's frame,
	 * so that Space still plays and pauses. A card that a key opens must not focus a button.
	 */
	enter(first = this.find("[role=dialog], [role=menu]") ?? this) {
		if (!this.contains(document.activeElement)) this.#back = document.activeElement;
		openLayer(this, () => this.close());
		for (const other of this.closest("page-header")?.children ?? []) { // they lie over one another
			if (other !== this && other instanceof Card) other.close();
		}
		this.hidden = false;
		this.intent("hush"); // a notice would lie over it
		if (first?.tabIndex < 0) first.tabIndex = -1; // makes a frame focusable
		first?.focus({ preventScroll: true });
	}

	/** close puts it away. */
	close() {
		if (!this.open) return;
		const had = this.contains(document.activeElement);
		this.hidden = true;
		if (had) returnFocus(this.#back);
	}

	/** closeBeside has a press beside the card close it, but for one on what opens it. */
	closeBeside(opener) {
		document.addEventListener("pointerdown", e => {
			if (!this.contains(e.target) && !e.target.closest?.(opener)) this.close();
		});
	}

	/**
	 * stand puts the card beside a node or a circle {x, y, r} on the stage: it covers as little as can be of that
	 * and of the nodes, and is as near as can be then.
	 */
	stand(subject, nodes) {
		const { x, y } = subject;
		const box = "width" in subject ? subject
			: { left: x - subject.r, top: y - subject.r, width: 2 * subject.r, height: 2 * subject.r };
		this.style.removeProperty("--top");
		const { offsetWidth: w, offsetHeight: h, parentElement: stage } = this;
		const [right, low] = [stage.clientWidth - w - EDGE, stage.clientHeight - h - EDGE];
		const within = (at, most) => Math.round(Math.max(EDGE, Math.min(at, most)));
		const places = [box.left + box.width + GAP, box.left - GAP - w, x - w / 2, right / 2, EDGE].flatMap(left =>
			[y - 60, y - h + 60, box.top + box.height + GAP, box.top - GAP - h, EDGE, low, low / 2].map(top =>
				[within(left, right), within(top, low)]));
		const covers = (n, [left, top]) => overlap(n.left, n.width, left, w) * overlap(n.top, n.height, top, h);
		const cost = place => 4 * covers(box, place)
			+ nodes.reduce((sum, n) => sum + (n.gone ? 0 : covers(n, place)), 0)
			+ Math.hypot(place[0] + w / 2 - x, place[1] + h / 2 - y);
		const [, [left, top]] = places.map(p => [cost(p), p]).sort(([a], [b]) => a - b)[0];
		this.style.translate = `${left}px ${top}px`;
		this.style.setProperty("--top", `${top}px`); // a card that grows then scrolls
	}

	#key(e) {
		const items = [...this.querySelectorAll("[role=menuitem]:not([hidden])")];
		const steps = items.length > 0 ? items
			: [...this.querySelectorAll("a, button")].filter(b => b.offsetParent);
		const at = steps.indexOf(document.activeElement);
		const to = { ArrowDown: at + 1, ArrowUp: Math.max(at, 0) - 1, ...(items.length > 0 && { Home: 0, End: -1 }) };
		const leaves = e.key === "Tab" && items.length > 0;
		if (!leaves && e.target.localName === "select") return; // arrows choose in it
		if (!leaves && !(e.key in to)) return;
		e.preventDefault();
		e.stopPropagation();
		if (leaves) this.close();
		else steps.at(to[e.key] % steps.length).focus();
	}
}

// overlap is how much of a node's extent lies within a card's.
const overlap = (start, extent, from, size) =>
	Math.max(0, Math.min(start + extent, from + size) - Math.max(start, from));
