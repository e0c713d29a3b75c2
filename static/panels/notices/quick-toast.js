// Shows a refusal or a hint in the header, where it covers neither the stage nor a panel. It outlives
// its moment, so it must not describe the cluster.

import { upper } from "../../text/format.js";
import { fill, html, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";

const SHOWN = 5000; // milliseconds, at least
const LETTER = 70;
const PLACE_INTERVAL = 200; // milliseconds; the header's status can change its width
const MIN_WIDTH = 160; // CSS pixels

class QuickToast extends Panel {
	#timer = 0;
	#placing = 0;
	#text = "";

	build() {
		setAttr(this, "role", "status");
		fill(this, html`<span class="unseen"></span> <p></p>`);
		this.addEventListener("click", () => this.hush());
	}

	/** say shows a sentence, for some milliseconds: as a rule for as long as it takes to read it. */
	say(text, shown = Math.max(SHOWN, LETTER * text.length)) {
		this.announce("");
		this.#text = text;
		setText(this.find("p"), upper(text));
		setAttr(this, "data-on", true);
		this.#place();
		this.#placing = setInterval(() => this.#place(), PLACE_INTERVAL);
		this.#timer = setTimeout(() => this.hush(), shown);
	}

	/**
	 * announce replaces the toast with a sentence for screen readers only.
	 * @param {string} text @param {string} [hint] follows it, and is also shown
	 */
	announce(text, hint) {
		this.hush();
		for (const part of this.children) setText(part, ""); // a repeated text is then read again
		if (hint) this.say(hint);
		setText(this.find(".unseen"), text);
	}

	/** hush hides the toast. With a text, it does so only if that text is shown. */
	hush(text = this.#text) {
		if (text !== this.#text) return;
		clearInterval(this.#placing);
		clearTimeout(this.#timer);
		setAttr(this, "data-on", false);
	}

	/** place tries the header's free space, then that of its links too, and then all of the header. */
	#place() {
		const header = document.querySelector("page-header"), { height, width } = header.getBoundingClientRect();
		const start = header.querySelector("nav").getBoundingClientRect().right;
		const end = Math.min(width, ...[...header.querySelectorAll("a, button, select")].map(e => e.getBoundingClientRect())
			.filter(box => box.width > 0 && box.left >= start && box.top < height).map(box => box.left));
		for (const [replaces, left, right] of [["nothing", start, end], ["links", 0, end], ["header", 0, width]]) {
			setAttr(this, "data-replaces", replaces);
			Object.assign(this.style, { left: `${left}px`, right: `${width - right}px` });
			if (right - left >= MIN_WIDTH && this.scrollHeight <= this.clientHeight) return;
		}
	}
}

define("quick-toast", QuickToast);
