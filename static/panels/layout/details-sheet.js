// The Details button of Explore on a phone. It opens the tabs as a sheet above the playback buttons;
// styles/phone.css places both.

import { openLayer } from "../../commands/escape.js";
import { fill, html, setAttr } from "../../text/html.js";
import { define, Panel } from "../panel.js";

const root = document.documentElement;

class DetailsSheet extends Panel {
	build() {
		fill(this, html`<button type="button" class="button opens" aria-controls="side" aria-expanded="false">Details</button>`);
		this.listen("click", "button", () => this.#toggle());
	}

	/** isInUse reports whether the layout has the sheet. In any other, the tabs are always shown. */
	get isInUse() { return this.getClientRects().length > 0; }

	get isOpen() { return this.isInUse && "details" in root.dataset; }

	open() {
		if (!this.isOpen) openLayer(this, () => this.close(), () => this.isOpen);
		this.#show(true);
		document.querySelector("#transport")?.scrollIntoView({ block: "nearest" }); // a lesson's card may be above it
	}

	close() { this.#show(false); }

	#toggle() {
		if (this.isOpen) return this.close();
		this.find("button").focus(); // Escape returns the focus here, and Safari does not focus a tapped button
		this.open();
		/** @type {HTMLElement | null} */ (document.querySelector("tab-set [role=tab][tabindex='0']"))?.focus();
	}

	/** @param {boolean} on */
	#show(on) {
		setAttr(root, "data-details", on);
		setAttr(this.find("button"), "aria-expanded", String(on));
		this.intent("refresh"); // the panels depend on their size
	}
}

define("details-sheet", DetailsSheet);
