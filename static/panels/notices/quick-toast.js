// Acknowledges or refuses an action. It outlives its moment, so it must not describe the cluster.

import { upper } from "../../text/format.js";
import { setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { coversControl, positionToast } from "./toast-position.js";

const SHOWN = 5000; // milliseconds, at least
const LETTER = 70;
const CHECK_INTERVAL = 200; // milliseconds between checks that no control has moved under it

class QuickToast extends Panel {
	#timer = 0;
	#checks = 0;
	#text = "";

	build() {
		setAttr(this, "role", "status");
		addEventListener("resize", () => this.hasAttribute("data-on") && positionToast(this));
	}

	/** say shows a sentence, for some milliseconds: as a rule for as long as it takes to read it. */
	say(text, shown = Math.max(SHOWN, LETTER * text.length)) {
		this.#text = text;
		setText(this, upper(text));
		setAttr(this, "data-on", true);
		positionToast(this);
		clearInterval(this.#checks);
		this.#checks = setInterval(() => coversControl(this) && positionToast(this), CHECK_INTERVAL);
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => this.hush(), shown);
	}

	/** hush hides the toast. With a text, it does so only if that text is shown. */
	hush(text = this.#text) {
		if (text !== this.#text) return;
		clearInterval(this.#checks);
		setAttr(this, "data-on", false);
	}
}

define("quick-toast", QuickToast);
