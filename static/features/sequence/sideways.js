// Horizontal scrolling of a sequence diagram that is wider than its panel.

import { setAttr } from "../../text/html.js";

const MARGIN_PIXELS = 20; // beside a revealed item, so that the fade at the edge does not cover it

/** Sideways marks the edges that hide something, and follows new items until the visitor scrolls. */
export class Sideways {
	#scroller;
	#left = 0; // the last known scroll position
	#isManual = false; // the visitor has chosen the position

	/** @param {HTMLElement} scroller its parent gets the attributes data-more-left and data-more-right */
	constructor(scroller) {
		this.#scroller = scroller;
		scroller.addEventListener("scroll", () => this.update());
	}

	get #maxLeft() { return this.#scroller.scrollWidth - this.#scroller.clientWidth; }

	/** update must be called after the scroll position or a width has changed. */
	update() {
		const { scrollLeft, parentElement } = this.#scroller, maxLeft = this.#maxLeft;
		// The browser also moves the position, when the picture becomes narrower.
		this.#isManual ||= Math.abs(scrollLeft - Math.min(this.#left, maxLeft)) > 1;
		this.#left = scrollLeft;
		this.#scroller.style.setProperty("--scrolled", `${100 * scrollLeft / this.#scroller.scrollWidth}%`);
		setAttr(parentElement, "data-more-left", scrollLeft > 1);
		setAttr(parentElement, "data-more-right", scrollLeft < maxLeft - 1);
	}

	/** resume forgets that the visitor has scrolled. */
	resume() { [this.#isManual, this.#left] = [false, this.#scroller.scrollLeft]; }

	/** follow reveals an item, unless the visitor has scrolled. @param {() => Element | undefined} findItem */
	follow(findItem) {
		this.update(); // the scroll event may come later
		if (this.#isManual || this.#maxLeft <= 0) return;
		this.reveal(findItem());
		this.resume();
	}

	/**
	 * reveal scrolls a hidden item into view, or the start of a wide one. It stays as far left as it
	 * can, because the times are there.
	 * @param {Element} [item]
	 */
	reveal(item) {
		if (!item) return;
		const { left, right } = item.getBoundingClientRect(), edge = this.#scroller.getBoundingClientRect().left;
		const overhang = right + MARGIN_PIXELS - edge - this.#scroller.clientWidth;
		const spaceBefore = left - MARGIN_PIXELS - edge;
		if (overhang > 1 || spaceBefore < -1) this.#scroller.scrollLeft += Math.round(Math.min(overhang, spaceBefore));
	}
}
