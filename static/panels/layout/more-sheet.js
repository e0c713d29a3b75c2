// The More sheet of Explore on a phone. styles/phone.css hides the less common controls. Each button
// of this sheet forwards its click to one of those hidden controls, so their logic is not duplicated.

import { fill, html, setAttr } from "../../text/html.js";
import { connectMenu } from "../menu.js";
import { define, Panel } from "../panel.js";
import "./store-choice.js";

/** The hidden controls, by their selectors. */
const CONTROLS = [
	{ text: "Ring", selector: "action-bar [value=ring]" },
	{ text: "Rows", selector: "action-bar [value=rows]" },
	{ text: "Sequence", selector: "action-bar [value=sequence]" },
	{ text: "Undo", selector: "action-bar > .undo" },
	{ text: "More faults", selector: "action-bar > .faults", opensMenu: true },
	{ text: "Cluster", selector: "cluster-menu > .more", opensMenu: true },
	{ text: "Speed", selector: "transport-bar > .pace", opensMenu: true },
	{ text: "Timeline", selector: "time-line > .opens" },
	{ text: "Share", selector: "cluster-menu > .share" },
];

/** controlOf returns the hidden control that a button of the sheet stands for. @param {HTMLButtonElement} button */
const controlOf = button => /** @type {HTMLButtonElement} */ (document.querySelector(button.value));

class MoreSheet extends Panel {
	build() {
		fill(this, html`<button type="button" class="button opens">More</button>
			<div class="drop-down" role="group" aria-label="More">
				<div class="controls">${CONTROLS.map(c => html`<button type="button" class="button ${c.opensMenu && "opens"}"
					value="${c.selector}">${c.text}</button>`)}</div>
				<store-choice></store-choice></div>`);
		connectMenu(this, () => this.#update());
		this.listen("click", ".controls > button", (/** @type {HTMLButtonElement} */ button) => this.#press(controlOf(button)));
	}

	settle() {
		if (this.find(":popover-open")) this.#update();
	}

	/** update places the sheet above its button, and shows which controls are available and which are on. */
	#update() {
		const { top } = this.find(":scope > button").getBoundingClientRect();
		this.style.setProperty("--above-button", `${innerHeight - top + 4}px`);

		for (const button of this.find(".controls").children) {
			const control = controlOf(button);
			setAttr(button, "hidden", control.hidden);
			setAttr(button, "aria-pressed", control.ariaPressed ?? control.ariaExpanded);
		}
	}

	/** @param {HTMLButtonElement} control */
	#press(control) {
		// The focus must be on a visible button, so that it can return there from whatever opens next.
		this.find(".drop-down").hidePopover();
		this.find(":scope > button").focus();
		control.click();

		// The Tab key would not get from More to another panel's menu.
		const items = [...control.popoverTargetElement?.querySelectorAll("button") ?? []];
		items.find(item => item.offsetParent)?.focus();
	}
}

define("more-sheet", MoreSheet);
