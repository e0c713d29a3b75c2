// The card of the analysis board: the text box and the three answers, or the caption of a planned run.

import { captionNodes } from "../../panels/caption.js";
import { stepAt } from "../../panels/help/tour-progress.js";
import { define, Panel } from "../../panels/panel.js";
import { element, fill, html, pool, setAttr, setText, spoken } from "../../text/html.js";
import { ballots, electionOf, entryKey, entryTitle, legendLines, nameOf, renumberingLines, safeTitle, span, unknownText, unsafeText,
	verdictTitle, votersText, winnersTitle } from "./answers.js";
import { EXAMPLES } from "./examples.js";

/** @typedef {import("./planner.js").Analysis} Analysis */
/** @typedef {import("./position.js").Position} Position */

const MIN_ROWS = 3, MAX_ROWS = 9; // of the text box

/** @param {string} name @param {string} label */
const action = (name, label) => html`<button type="button" class="action" data-act="${name}">${label}</button>`;

class PositionCard extends Panel {
	/** @type {Position | null} */ #mode = null;
	#caption = "";

	build() {
		this.hidden = true;
		fill(this, html`<section aria-labelledby="position-title">
			<header><h2 id="position-title" tabindex="-1"></h2>
				<label class="pick examples"><select aria-label="Examples"><option value="" hidden>Examples</option>
					${EXAMPLES.map(({ title }, i) => html`<option value="${i}">${title}</option>`)}</select></label>
				<button type="button" class="close" data-act="close" aria-label="Leave the board" title="Leave">×</button></header>
			<div class="editor">
				<textarea class="field" translate="no" wrap="off" spellcheck="false" autocapitalize="off" autocomplete="off"
					aria-labelledby="position-title" aria-describedby="position-help position-error"></textarea>
				<p class="note" id="position-help">Paste logs, or type one per line as terms. You can add “leader”, “down”, “term 5”, or ? for an unknown log.</p>
				<p class="error" id="position-error" role="status"></p>
				<pre class="excerpt" translate="no" hidden></pre>
			</div>
			<div class="legend note"></div>
			<div class="answers">
				<p class="reading"></p><p class="alternatives"></p>
				<div class="occurs"><div class="words" aria-live="polite" aria-atomic="true"><h3></h3><p></p></div>
					${action("how", "Watch how")}${action("later", "")}<p class="unknown"></p></div>
				<div class="wins"><h3></h3>${action("elect", "")}
					<div class="segments" role="group" aria-label="Show the votes for"></div>
					<p></p><ul></ul></div>
				<div class="safe"><h3></h3><p class="why-safe"></p>
					<label class="pick"><select aria-label="An entry that can be erased"></select></label>
					${action("erase", "Watch it")}<p class="why-unsafe"></p></div>
				<p class="note assumptions"></p>
			</div>
			<p class="caption" aria-live="polite"></p>
			<footer><button type="button" class="button filled" data-act="play">Play from here</button>
				<button type="button" class="button" data-act="back">Back to your logs</button></footer></section>`);
		this.listen("input", "textarea", (/** @type {HTMLTextAreaElement} */ box) => this.#mode?.edit(box.value));
		this.listen("change", ".examples select", (/** @type {HTMLSelectElement} */ select) => {
			this.#mode?.edit(EXAMPLES[Number(select.value)].text);
			select.value = "";
		});
		this.listen("change", ".safe select", (/** @type {HTMLSelectElement} */ { value }) => this.#mode?.chooseEntry(value));
		this.listen("click", "[data-node]", (/** @type {HTMLElement} */ { dataset, ariaPressed }) =>
			this.intent("select", { node: ariaPressed === "true" ? 0 : Number(dataset.node) }));
		this.listen("click", "[data-act]", (/** @type {HTMLElement} */ button) => this.#do(button.dataset.act));
		this.listen("click", "[data-reading]", (/** @type {HTMLElement} */ { dataset }) => {
			const other = this.#mode?.analysis?.alternatives[Number(dataset.reading)];
			if (other) this.#mode?.edit(other.text);
		});
	}

	focusTitle() {
		this.hidden = false;
		this.find("h2").focus();
	}

	/** @param {string} [act] */
	#do(act) {
		const mode = this.#mode, analysis = mode?.analysis;
		if (act === "close") mode?.close();
		else if (act === "back") mode?.showAnswers();
		else if (!mode || !analysis) return;
		else if (act === "how") mode.watch();
		else if (act === "erase") mode.watch(mode.entry);
		else if (act === "later") mode.edit(analysis.laterText);
		else mode.play(act === "elect" ? mode.candidate : 0);
	}

	/** @param {View} view @param {Page} page */
	render(view, page) {
		const mode = page.mode.name === "position" ? /** @type {Position} */ (page.mode) : null;
		this.#mode = mode;
		const focused = this.contains(document.activeElement);
		this.hidden = !mode || (mode.posed && mode.phase !== "moved");
		if (!mode || this.hidden) return;
		const { phase, analysis } = mode, answers = phase === "answers";
		// On a phone, the button that started a run may have been far below the stage.
		if (!answers && this.dataset.phase === "answers") scrollTo(0, 0);
		setAttr(this, "data-phase", phase);
		this.showOnly({ ".editor": answers, ".examples": answers, ".answers": answers && analysis, ".caption": phase === "story",
			"[data-act=play]": answers && analysis?.verdict === "possible", "[data-act=back]": !answers });
		if (answers) this.#showEditor(mode);
		else this.#showCaption(mode, view);
		if (answers && analysis) this.#showAnswers(analysis, mode, view);
		this.#showLegend(mode, view);
		// The button that had the focus disappears when the phase changes.
		if (focused && !this.hasVisibleFocus()) {
			this.find("h2").focus({ preventScroll: true });
		}
	}

	/** @param {Position} mode */
	#showEditor({ text, error }) {
		const box = this.find("textarea");
		setText(this.find("h2"), "Set up logs");
		if (box.value !== text) box.value = text;
		setAttr(box, "rows", Math.min(MAX_ROWS, Math.max(MIN_ROWS, text.split("\n", MAX_ROWS).length)));
		setAttr(box, "aria-invalid", String(error !== ""));
		const [cause, ...lines] = error.split("\n"), excerpt = this.find(".excerpt");
		setText(this.find(".error"), cause);
		if (excerpt.textContent !== lines.join("\n")) excerpt.textContent = lines.join("\n");
		this.showOnly({ ".excerpt": lines.length > 0 });
	}

	// The legend maps the typed labels to the simulation's whenever those are visible: in Inspect, and
	// everywhere once the visitor has continued the run.
	/** @param {Position} mode @param {View} view */
	#showLegend({ drawn, phase }, { inspect, termLabels }) {
		const showsSimulatedLabels = phase === "moved" || (phase === "story" && inspect);
		const differences = drawn && showsSimulatedLabels ? renumberingLines(drawn, phase === "moved") : [];
		const lines = drawn && phase !== "moved" ? [...legendLines(drawn), ...differences] : differences;
		setAttr(this, "data-renumbered", termLabels !== undefined);
		this.showOnly({ ".legend": lines.length > 0 });
		const items = pool(this.find(".legend"), lines.length, () => document.createElement("p"));
		lines.forEach((line, i) => setText(items[i], line));
	}

	/** @param {Position} mode @param {View} view */
	#showCaption({ story }, view) {
		const steps = story?.run?.steps, erases = story?.erases;
		const title = erases ? `Erasing entry ${span(story.analysis, erases.index)} of term ${story.analysis.terms[erases.term]}`
			: "How these logs occur";
		setText(this.find("h2"), story ? title : "The answers no longer apply");

		const text = steps ? spoken.text(steps[stepAt(steps, view.time.at)].text) : "";
		if (text === this.#caption) return;
		this.#caption = text;
		this.find(".caption").replaceChildren(...captionNodes(text, {}, true));
	}

	/** @param {Analysis} analysis @param {Position} mode @param {View} view */
	#showAnswers(analysis, { candidate, entry }, view) {
		const { verdict, reason, laterTerm, notes, alternatives, assumptions } = analysis, possible = verdict === "possible";
		setAttr(this, "data-verdict", verdict);
		this.showOnly({ ".wins": possible, ".safe": possible, "[data-act=how]": possible, "[data-act=later]": laterTerm });
		setText(this.find(".reading"), notes.join(" "));
		const buttons = pool(this.find(".alternatives"), alternatives.length,
			(/** @type {number} */ i) => element(html`<button type="button" class="action" data-reading="${i}"></button>`));
		alternatives.forEach(({ label }, i) => setText(buttons[i], label));
		setText(this.find(".occurs h3"), verdictTitle(analysis));
		setText(this.find(".occurs p"), reason);
		setText(this.find("[data-act=later]"), `Try term ${analysis.terms[laterTerm]}`);
		setText(this.find(".unknown"), unknownText(analysis));
		setText(this.find(".assumptions"), assumptions);
		if (!possible) return;
		this.#showElection(analysis, candidate, view.group.leader);
		this.#showSafety(analysis, entry);
	}

	/** @param {Analysis} analysis @param {number} candidate @param {number} leader cannot campaign */
	#showElection(analysis, candidate, leader) {
		const { servers } = analysis, election = electionOf(analysis, candidate);
		setText(this.find(".wins h3"), winnersTitle(analysis));
		this.showOnly({ "[data-act=elect]": election && candidate !== leader });

		const name = servers[candidate - 1]?.shortName;
		const label = election?.wins ? `Elect ${name}` : `Let ${name} campaign`;
		setText(this.find("[data-act=elect]"), name ? label : "");
		const withoutElection = name ? `${name} is down, so it cannot campaign.` : "Select a server to see its votes.";
		setText(this.find(".wins p"), election ? votersText(analysis, election) : withoutElection);

		const buttons = pool(this.find(".wins .segments"), servers.length,
			(/** @type {number} */ i) => element(html`<button type="button" data-node="${i + 1}"></button>`));
		servers.forEach((server, i) => {
			setText(buttons[i], server.shortName);
			setAttr(buttons[i], "aria-pressed", String(server.id === candidate));
		});
		const refusals = election ? ballots(analysis, election).filter(ballot => !ballot.grants) : [];
		const items = pool(this.find(".wins ul"), refusals.length, () => element(html`<li><b></b> <span></span></li>`));
		refusals.forEach(({ id, undecided, detail }, i) => {
			setAttr(items[i], "data-undecided", undecided);
			setText(items[i].firstElementChild, `${nameOf(analysis, id)}:`);
			setText(items[i].lastElementChild, detail);
		});
	}

	/** @param {Analysis} analysis @param {Position["entry"]} chosen */
	#showSafety(analysis, chosen) {
		const { unsafe } = analysis, select = this.find(".safe select");
		setText(this.find(".safe h3"), safeTitle(analysis));
		this.showOnly({ "[data-act=erase]": chosen?.holders.length, ".safe .pick": chosen });
		const options = pool(select, unsafe.length, () => document.createElement("option"));
		unsafe.forEach((entry, i) => {
			setAttr(options[i], "value", entryKey(entry));
			setText(options[i], entryTitle(analysis, entry));
		});
		if (chosen && select.value !== entryKey(chosen)) select.value = entryKey(chosen);
		setText(this.find(".why-safe"), analysis.safeWhy);
		setText(this.find(".why-unsafe"), unsafeText(analysis, chosen));
	}
}

define("position-card", PositionCard);
