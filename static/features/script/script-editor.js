// The editor beside the stage at /?script. It marks each expectation, and each problem at its line.

import { LOOKS, mannered } from "../../addresses/uri.js";
import { define, Panel } from "../../panels/panel.js";
import { copyToClipboard } from "../../text/clipboard.js";
import { fill, html, setAttr, setText, spoken } from "../../text/html.js";
import { Attention } from "../editor/attention.js";
import { lineMap, normalized } from "../editor/lines.js";
import { createTextBox, noteContent } from "../editor/text-box.js";
import { saveFile } from "../files/save-file.js";
import { isDraft, keep, loadTexts, openingText } from "./draft.js";
import { fragmentFor } from "./link.js";
import { editAddress, editFile } from "./open.js";
import { problemText, tallyOf } from "./runner.js";
import { syntaxPage } from "./syntax-page.js";

/** @typedef {import("../editor/text-box.js").Note} Note */

/** A longer text would slow the text box down. The limit on a script is lower, and is reported. */
const MAX_CHARACTERS = 100_000;

/** @param {string} text */
const titleOf = text => /^\s*title\s+(.*)/m.exec(text)?.[1].trim() ?? "";

class ScriptEditor extends Panel {
	/** @type {import("../editor/text-box.js").TextBox | null} */ #box = null;
	/** @type {import("./editing.js").Editing | null} */ #mode = null;
	#fragment = ""; // of the current text. Safari copies only without a delay, so it is prepared.
	#line = 0;
	/** @type {unknown[]} */ #annotated = [];

	build() {
		fill(this, html`<section aria-labelledby="script-title">
			<header><h2 id="script-title">Write a run</h2>
				<label class="pick"><select aria-label="Examples"></select></label>
				<button type="button" class="syntax" aria-haspopup="dialog">Syntax</button></header>
			<div class="listing editable"></div>
			<p class="status" role="status"></p>
			<footer><button type="button" class="button filled copy">Copy link</button>
				<button type="button" class="button present">Present</button>
				<button type="button" class="button download">Download</button></footer>
			<input type="file" accept=".txt,.md" hidden></section>`);
		this.listen("click", ".copy", () => this.#copyLink());
		this.listen("click", ".present", () => location.assign(mannered("?script&present", location.search, LOOKS) + this.#fragment));
		this.listen("click", ".download", () => this.#download());
		this.listen("change", "[type=file]", (/** @type {HTMLInputElement} */ { files }) => files?.[0] && editFile(files[0]).catch(error => this.#say(error.message)));
	}

	/** attach loads the text, and hands every change to the mode. @param {import("./editing.js").Editing} mode */
	async attach(mode) {
		const listing = this.find(".listing");
		new Attention(listing, () => this.intent("playExcerpt"));
		const [texts, box] = await Promise.all([loadTexts(), createTextBox(listing, {
			plain: true,
			accepts: text => {
				if (text.length > MAX_CHARACTERS) this.#say("That text is too long for a script.");
				return text.length <= MAX_CHARACTERS;
			},
			changed: () => {
				keep(box.text());
				this.#run();
			},
			cursorMoved: line => {
				mode.select(this.#line = line);
				this.#annotate();
			},
			sectionsOf: () => [],
			suggestionsAt: () => [],
			missingIndent: () => "",
			translate: english => spoken.text(english),
		})]);
		[this.#box, this.#mode] = [box, mode];
		this.#offer(texts.examples);
		const syntax = this.appendChild(syntaxPage(texts));
		this.listen("click", ".syntax", () => syntax.showModal());
		const text = await openingText(texts).catch(error => {
			this.#say(error.message);
			return "";
		});
		box.reset(normalized(text));
		this.#run();
	}

	/** @param {string[]} examples */
	#offer(examples) {
		const select = this.find("select");
		fill(select, html`<option value="" hidden>Examples</option>
			${examples.map((text, i) => html`<option value="${i}" translate="no">${titleOf(text)}</option>`)}
			<option value="file">Open a file…</option>${!isDraft() && html`<option value="draft">Your draft</option>`}`);
		select.addEventListener("change", async () => {
			const { value } = select;
			select.value = "";
			if (value === "file") this.find("[type=file]").click();
			else location.assign(value === "draft" ? mannered("?script", location.search, LOOKS) : await editAddress(examples[value]));
		});
	}

	#run() {
		const text = this.#box?.text() ?? "";
		fragmentFor(text).then(fragment => { if (text === this.#box?.text()) this.#fragment = fragment; });
		this.#mode?.edit(text);
		this.#annotate();
	}

	render() { this.#annotate(); }

	// Until the edited text has run, no pass/fail marks are shown. Only the previous error stays,
	// and moves with its line.
	#annotate() {
		const result = this.#mode?.result, text = this.#box?.text() ?? "";
		const inputs = [result, text, this.#line, document.documentElement.lang];
		if (!this.#box || inputs.every((input, i) => input === this.#annotated[i])) return;
		this.#annotated = inputs;
		const { steps = [], problems = [] } = result ?? {}, moved = lineMap(result?.text ?? "", text);
		/** @type {Map<number, Note>} */
		const marks = new Map();
		const markAt = (/** @type {number} */ line) => marks.get(line)
			?? /** @type {Note} */ (marks.set(line, { line, attributes: {}, ...noteContent(html``), key: "" }).get(line));
		text.split("\n").forEach((line, i) => {
			if (/^\s*[#>?+=-]/.test(line)) markAt(i + 1).attributes["data-kind"] = /^\s*#/.test(line) ? "comment" : "caption";
		});
		if (this.#line > 0) markAt(this.#line).attributes["aria-current"] = "true";
		const failed = steps.filter(step => step.expects && !step.holds).map(step => problems.find(p => p.line === step.line));
		const current = result?.text === text;
		for (const { line, holds } of steps.filter(step => step.expects && current)) {
			const why = failed.find(problem => problem?.line === line)?.text;
			Object.assign(markAt(line), noteContent(html`<span class="effects" translate="no">${
				holds ? html`<span class="holds">✓</span>` : html`<b>✗ ${why}</b>`}</span>`));
		}
		const mistake = problems.find(problem => !failed.includes(problem) && moved(problem.line) > 0);
		this.#box.annotate({ marks: [...marks.values()], steady: true, label: spoken.text("The script"),
			hint: spoken.text("The cursor’s line selects the moment. Press Escape and then Tab to leave."),
			problem: mistake ? { line: moved(mistake.line), column: 0, attributes: { "data-problem": "" },
				...noteContent(html`<p class="problem" translate="no">${mistake.text}</p>`) } : null });
		if (result && current) return this.#summarize(result, mistake ?? problems[0]);
		setText(this.find(".status"), "Running the script…");
		setAttr(this.find(".status"), "data-ok", false);
	}

	/** @param {import("./runner.js").Result} result @param {{line: number, text: string}} [problem] */
	#summarize(result, problem) {
		setText(this.find(".status"), `${tallyOf(result)} ${problemText(problem)}`.trim());
		setAttr(this.find(".status"), "data-ok", result.expectations > 0 && !problem);
		for (const name of [".copy", ".present"]) setAttr(this.find(name), "disabled", result.refused || !result.lesson);
	}

	async #copyLink() {
		const link = new URL("?script" + this.#fragment, location.href).href;
		if (await copyToClipboard(link)) this.#say("The link is copied. Paste it into a chat.");
		else prompt(spoken.text("Copy link"), link); // the clipboard needs HTTPS
	}

	#download() {
		const text = this.#box?.text() ?? "";
		const name = titleOf(text).toLowerCase().match(/[\p{L}\d]+/gu)?.join("-").slice(0, 60) ?? "script";
		saveFile(new Blob([text], { type: "text/plain" }), name + ".txt");
	}

	/** @param {string} text */
	#say(text) { this.intent("say", { text }); }
}

define("script-editor", ScriptEditor);
