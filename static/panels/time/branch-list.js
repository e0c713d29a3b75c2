// The run and its branches: each began as another one and went on differently. None is ever lost.

import { fill, html, setAttr } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { time } from "../../text/format.js";

const words = b => (b.what ? html`<span>${b.what}</span><small>${time(b.at, 2)}</small>`
	: html`<span>Original run</span>`);

const hint = b => (b.what ? `${b.name}: ${b.what} at ${time(b.at, 2)}`
	: "The original run");

class BranchList extends Panel {
	#shown = "";

	build() {
		fill(this, html`<button type="button" class="button tree" id="branches"
				title="The tree of branches, with a picture of each (Q)">Branches</button>
			<div role="group" aria-labelledby="branches"></div>
			<button type="button" class="button compare" title="Two of them side by side (C)"
				>Compare</button>`);
		this.listen("click", ".tree", () => this.intent("tree"));
		this.listen("click", ".compare", () => this.intent("compare"));
		this.listen("click", "[data-index]", b => this.intent("branch", { index: Number(b.dataset.index) }));
	}

	render({ branches, source }, { timeline }) {
		this.find(".compare").hidden = source.lab;
		this.hidden = branches.length < 2 || !timeline;
		const text = JSON.stringify([branches, timeline]);
		if (text === this.#shown) return;
		this.#shown = text;
		const at = document.activeElement;
		const focused = this.contains(at) && at.dataset.index;
		fill(this.find("div"), html`${branches.map((b, i) => html`
			<button type="button" data-index="${i}" title="${hint(b)}" aria-pressed="${String(b.on)}"
				>${words(b)}</button>`)}`);
		if (focused) this.find(`[data-index="${focused}"]`)?.focus({ preventScroll: true });
		this.#centre();
		setAttr(this, "data-count", branches.length);
	}

	// What is on is seen, and the page itself does not move for that.
	#centre() {
		const box = this.find("div"), on = this.find("[aria-pressed=true]")?.getBoundingClientRect();
		const { left, width } = box.getBoundingClientRect();
		if (on) box.scrollLeft += on.left + on.width / 2 - left - width / 2;
	}
}

define("branch-list", BranchList);
