// The card of the lab's page. It shows the verdict, or the lab's status if there is no verdict.

import { focusOnEntry } from "../../panels/main-button.js";
import { define } from "../../panels/panel.js";
import { element, fill, html, setAttr, setText } from "../../text/html.js";
import { explanation } from "./explanation.js";
import { labText } from "./lab-text.js";
import { runSummary } from "./run-summary.js";
import { verbatim, VerdictCard, verdictMarkup } from "./verdict-card.js";

const NOTES = { connecting: "Connecting", open: "", denied: "",
	lost: "The lab has stopped. Start it again at the same address, and this page will follow.",
	absent: "No lab is running at this address." };

/** @param {import("./lab-link.js").Show} show */
function statusMarkup({ title, status }) {
	const output = status.trim().includes("\n");
	return html`<h2 id="lab-title">${verbatim(title || "raftarium lab")}</h2>
		${output ? html`<pre class="output" tabindex="0">${verbatim(status)}</pre>` : html`<p>${labText(status)}</p>`}`;
}

/** @param {import("./lab-link.js").Show} show @param {import("./lab-link.js").LabLink} link */
function cardMarkup(show, { state }) {
	if (state === "absent") return html`<h2 id="lab-title">Find the bug in your own Raft</h2>${explanation()}`;
	if (state === "denied") {
		return html`<h2 id="lab-title">This lab needs its token</h2>
			<p>Ask the person who started the lab for the address that it printed after “On the page”. That address
				contains the token, which changes whenever the lab is started.</p>`;
	}
	return show.verdict ? verdictMarkup(show.verdict) : statusMarkup(show);
}

class LabCard extends VerdictCard {
	/** @type {object | null} the Show being displayed, or the LabLink if no lab runs */ #shown = null;

	build() {
		this.buildCard(html`<button type="button" class="button filled" data-act="play"></button>
			<button type="button" class="button" data-act="back">Step back</button>
			<button type="button" class="button sequence" title="Sequence diagram (D)">Sequence</button>
			<button type="button" class="button source">Source</button>
			<button type="button" class="button" data-act="again"
				title="Build the program and test it again">Run again</button>`);
		this.find(".words").before(element(html`<div class="part-nav"><p></p>
			<button type="button" class="explore" data-act="fullView">Explore this moment</button></div>`));
		this.listen("click", ".source", () => this.intent("source"));
	}

	/** @param {View} view @param {{firstMode: import("./lab.js").Lab}} page */
	render(view, page) {
		const { show, story, staged, link } = page.firstMode;
		const shown = link.state === "absent" ? link : show;
		setAttr(this, "data-staged", Boolean(show.verdict && show.run));
		setText(this.find(".note"), NOTES[link.state] || (staged && view.source.error) || "");
		setText(this.find("[data-act=play]"), story?.phase === "playing" ? "Pause" : "Play it");
		for (const button of this.querySelectorAll("[data-act=play], [data-act=back], .sequence, .source")) {
			setAttr(button, "hidden", !story || !show.run);
			setAttr(button, "aria-disabled", !staged && "true");
		}
		this.find("[data-act=again]").hidden = link.state !== "open";
		this.find(".explore").hidden = !staged;
		if (shown !== this.#shown) {
			fill(this.find(".part-nav p"), show.run ? runSummary(show) : html``);
			this.showText(cardMarkup(show, link), show.verdict?.title ?? show.status);
			focusOnEntry(this.find("[data-act=play]"));
		}
		this.#shown = shown;
		this.renderStory(view, page);
	}
}

define("lab-card", LabCard);
