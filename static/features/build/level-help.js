// The level's hints, one at a time, and after them its solution.

import { openLayer } from "../../commands/escape.js";
import { isStepKey } from "../../commands/keys.js";
import { define, Panel } from "../../panels/panel.js";
import { fill, html, icon, setAttr, setText } from "../../text/html.js";
import { colouredLines } from "../source/syntax.js";
import { prose } from "./prose.js";
import { sectionOf } from "./sections.js";

/** @typedef {import("./build.js").Build} Build */

/** @param {Build} build */
const solutionMarkup = ({ level, editor }) => html`<pre translate="no" tabindex="0" dir="ltr"
	>${colouredLines("raft.js", level.section, { whole: true }).map(line => html`${line}\n`)}</pre>
	${!sectionOf(editor.value, level.number)
		&& html`<p>Your file has no section for this level, so using the solution replaces the whole file.</p>`}`;

export class LevelHelp extends Panel {
	/** the index of the hint; the solution follows the last one */ #index = 0;
	/** @type {Build["level"] | null} */ #level = null;
	#shown = "";
	#requests = 0;

	build() {
		this.hidden = true;
		fill(this, html`<section id="level-help" aria-labelledby="help-title"><header><h3 id="help-title"></h3>
				<button type="button" class="button only-icon previous" aria-label="Previous hint">${icon("back")}</button>
				<button type="button" class="button next"></button>
				<button type="button" class="button only-icon close" aria-label="Close">${icon("close")}</button></header>
			<div class="text" aria-live="polite"></div></section>`);
		this.listen("click", ".close", () => this.toggle());
		this.listen("click", ".previous", () => this.#turn(-1));
		this.listen("click", ".next", () => {
			if (this.#index !== this.#level?.hints.length) return this.#turn(1);
			this.toggle();
			this.intent("lab", { act: "edit", of: "useSolution" });
		});
		this.addEventListener("keydown", e => isStepKey(e) || e.stopPropagation());
	}

	/** toggle opens or closes the panel, and moves the focus accordingly. */
	toggle() {
		this.hidden = !this.hidden;
		this.#shown = "";
		openLayer(this, () => this.toggle());
		if (!this.hidden) this.intent("lab", { act: "showPane", of: "code" });
		(this.hidden ? document.querySelector("run-bar .hint") : this.find(".close")).focus();
		this.intent("refresh");
	}

	/** @param {any} _ @param {{firstMode: Build}} page */
	render(_, { firstMode: build }) {
		const { level, editing } = build, index = level === this.#level ? this.#index : 0;
		if (level !== this.#level) [this.#level, this.#index, this.hidden] = [level, 0, true];
		// The solution covers the result of the tests.
		if (build.requests !== this.#requests && index === level.hints.length) this.hidden = true;
		this.#requests = build.requests;
		if (this.hidden) return;
		const hint = level.hints[index];
		setAttr(this, "data-solution", !hint);
		setText(this.find("h3"), hint ? `Hint ${index + 1} of ${level.hints.length}` : "Our solution");
		const afterHint = level.hints[index + 1] ? "Next hint" : "Show the solution";
		setText(this.find(".next"), hint ? afterHint : "Use this solution");
		this.find(".next").hidden = !hint && !editing.own;
		this.find(".previous").hidden = index === 0;
		const state = `${index} ${document.documentElement.lang}`;
		if (state !== this.#shown) fill(this.find(".text"), hint ? html`<p>${prose(hint)}</p>` : solutionMarkup(build));
		this.#shown = state;
	}

	/** @param {number} step */
	#turn(step) {
		this.#index += step;
		// A second press of the same key must not replace the visitor's code.
		if (this.#index === 0 || this.#index === this.#level?.hints.length) this.find(".close").focus();
		this.intent("refresh");
	}
}

define("level-help", LevelHelp);
