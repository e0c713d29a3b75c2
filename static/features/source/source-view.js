// The source view: the user's code beside the stage, with the lines that a server executed, what
// each line changed, and the server's variables.
//
// While the view is open, the root element has the attribute data-source, by which style sheets
// place it.

import { openLayer } from "../../commands/escape.js";
import { define } from "../../panels/panel.js";
import { time } from "../../text/format.js";
import { fill, html, icon, setAttr } from "../../text/html.js";
import { inputsOf, limited, verbatim } from "./effects.js";
import { Listing } from "./listing.js";
import { CONTROLS, FOOTER, RunView } from "./run-view.js";

const RECORDING = "A recording has file names and line numbers, but no source code. To see the source, run "
	+ "“raftarium lab” with your program.";

const root = document.documentElement;

export class SourceView extends RunView {
	unavailable = RECORDING;
	/** @type {Listing | null} */ #listing = null;

	build() {
		setAttr(this, "role", "region");
		setAttr(this, "aria-label", "Source");
		fill(this, html`<header><h2>Source</h2>${CONTROLS}
				<button type="button" class="button only-icon close" aria-label="Close" title="Close">${icon("close")}</button>
			</header>
			<p class="context"></p><p class="note" role="status"></p>
			<div class="listing" tabindex="0" role="group" dir="ltr"
				aria-label="Source code: the up and down arrow keys step through the executed lines"></div>
			${FOOTER}`);
		super.build();
		this.#listing = new Listing(this.find(".listing"));
		this.find("details").open = innerHeight >= 500;
		new ResizeObserver(() => this.revealCurrent()).observe(this.find(".listing"));
		this.listen("click", ".close", () => this.toggle());
		this.listen("click", "[data-index]", (/** @type {HTMLElement} */ row, /** @type {any} */ e) => {
			if (e.target.closest("[data-position]") || getSelection()?.isCollapsed === false) return;
			this.goTo({ find: "exact", index: Number(row.dataset.index) });
		});
	}

	get open() { return "source" in root.dataset; }

	set open(open) {
		if (open) openLayer(this, () => this.toggle());
		root.toggleAttribute("data-source", open);
		this.intent("refresh");
	}

	/** toggle opens or closes the view, and moves the focus accordingly. */
	toggle() {
		this.open = !this.open;
		if (this.open) this.focusLines();
		else /** @type {HTMLElement} */ (document.querySelector("#stage")).focus();
	}

	focusLines() { this.find(this.hasAttribute("data-empty") ? ".close" : ".listing").focus(); }

	revealCurrent() { this.#listing?.reveal(); }

	/** @param {View} view */
	render(view) {
		if (this.open && view.nodes.length > 0 && !view.source.lab) this.open = false;
		if (!this.open) return;
		const isFile = view.source.uri.startsWith("rec:"), follower = isFile ? null : this.follower;
		const unavailable = isFile ? RECORDING : this.unavailable;
		setAttr(this, "data-empty", !follower && unavailable !== "");
		this.follow(view, follower, unavailable);
	}

	/** @param {import("./run-view.js").Moment | null} moment */
	showMoment(moment) {
		if (!moment) {
			this.#listing?.clear();
			this.find(".context").replaceChildren();
			return;
		}
		const { execution, index, nameOf } = moment;
		const { file } = execution.lines[index], line = moment.line || execution.lines[index].line;
		const otherFiles = [...new Set(execution.lines.map(l => l.file))].filter(name => name && name !== file)
			.map(name => html`<button type="button" title="Go to the first line that ran in this file"
				data-index="${execution.lines.findIndex(l => l.file === name)}">${verbatim(name)}</button>`);
		fill(this.find(".context"), html`<b>${verbatim(`${file}:${line}`)}</b> <time>${time(execution.atMicros)}</time>
			${inputsOf(execution, nameOf)} ${limited(otherFiles, 3)}
			${execution.omitted ? html`<span>${execution.omitted} further lines were not recorded</span>` : ""}`);
		this.#listing?.show(moment);
	}
}

define("source-view", SourceView);
