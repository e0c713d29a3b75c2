// Switches between the page's modes (mode.js). Exactly one mode is current. A presentation or an
// embedded frame can enclose it, because each of them can show Explore, a lesson or the dare.

import { Explore } from "./mode.js";

/** @typedef {import("./mode.js").Mode} Mode */

/** Modes is the only caller of enter and leave, and sets data-bare after the first paint. */
export class Modes {
	/** @type {Mode} */ #current = new Explore();
	/** @type {Mode | null} */ #enclosing = null;
	#first = this.#current;
	/** @type {Map<Mode, AbortController>} */ #entered = new Map();
	#changed;

	/** @param {(previous: Mode) => void} changed updates the picture and the panels */
	constructor(changed) { this.#changed = changed; }

	get current() { return this.#current; }

	/** enclosing is the presentation or the embedded frame, or null. */
	get enclosing() { return this.#enclosing; }

	/** presenting reports whether a presentation encloses the current mode. */
	get presenting() { return this.#enclosing?.name === "presentation"; }

	/** outermost is the mode that determines the page's layout. */
	get outermost() { return this.#enclosing ?? this.#current; }

	/** first is the mode in which the page was loaded. */
	get first() { return this.#first; }

	/** start enters the page's first mode. @param {Mode} mode */
	start(mode) {
		this.#first = mode;
		this.switchTo(mode);
	}

	/**
	 * switchTo leaves the current mode and enters another. A mode with a layout of its own also
	 * ends a presentation.
	 * @param {Mode} mode
	 */
	switchTo(mode) {
		const previous = this.#current;
		if (mode === previous) return;
		if (mode.calm) this.enclose(null);
		this.#leave(previous);
		this.#current = mode;
		this.#enter(mode, previous);
	}

	/** explore switches to Explore. @param {import("./mode.js").Tour | null} [closedTour] */
	explore(closedTour) { this.switchTo(new Explore(closedTour)); }

	/** enclose replaces the enclosing mode; null removes it. @param {Mode | null} mode */
	enclose(mode) {
		if (mode === this.#enclosing) return;
		if (this.#enclosing) this.#leave(this.#enclosing);
		this.#enclosing = mode;
		this.#enter(mode, this.#current);
	}

	/** intentFor returns the intent that a mode has bound to a key, if any. @param {string} key */
	intentFor(key) { return this.#enclosing?.keys[key] ?? this.#current.keys[key]; }

	/** takes returns true if a mode has handled an intent. @param {import("./mode.js").Intent} intent */
	takes(intent) {
		return this.#enclosing?.takes(intent) || this.#current.takes(intent) || this.#first.takesAlways(intent);
	}

	/** @param {Mode} mode */
	#leave(mode) {
		this.#entered.get(mode)?.abort();
		this.#entered.delete(mode);
		mode.leave();
	}

	/** @param {Mode | null} mode @param {Mode} previous */
	#enter(mode, previous) {
		const { dataset } = document.documentElement, { frame } = this.outermost;
		if (frame) dataset.bare = frame;
		else delete dataset.bare;
		if (mode) {
			const controller = new AbortController();
			this.#entered.set(mode, controller);
			mode.enter(controller.signal);
		}
		this.#changed(previous);
	}
}
