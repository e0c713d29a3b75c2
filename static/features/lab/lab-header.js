// The header above a lab verdict: a run summary and a link to the full view.

import { languagePicker, showLanguage } from "../../panels/layout/language-picker.js";
import { define, Panel } from "../../panels/panel.js";
import { fill, html } from "../../text/html.js";
import { runSummary } from "./run-summary.js";

class LabHeader extends Panel {
	/** @type {import("./lab-link.js").Show | null} */ #show = null;

	build() {
		fill(this, html`<header class="calm-header"><h1>Raftarium</h1><p></p>
			<button type="button" class="link">All controls</button>${languagePicker()}</header>`);
		this.listen("click", "button", () => this.intent("lab", { act: "fullView" }));
		this.listen("change", "select", (/** @type {HTMLSelectElement} */ s) =>
			this.intent("language", { code: s.value }));
	}

	/** @param {any} _ @param {any} page */
	render(_, { lab }) {
		showLanguage(this);
		this.find("button").hidden = !lab.staged;
		if (lab.show !== this.#show) fill(this.find("p"), runSummary(lab.show));
		this.#show = lab.show;
	}
}

define("lab-header", LabHeader);
