// The dialog that shows the functions of the Go core that make a decision. scripts/internal/gocode
// extracts them from the source when the page is built.

import { define, Panel } from "../../panels/panel.js";
import { fetchPart, why } from "../../start/parts.js";
import { fill, html, icon } from "../../text/html.js";
import { colouredLines } from "../source/syntax.js";

/**
 * @typedef {{function: string, lines?: number[], rule?: string}} Excerpt
 * @typedef {{note?: string, reason?: string, message?: string, rule?: string}} Decision
 * @typedef {{kind?: string, uri?: string, rules?: number}} Source the view's source of events
 * @typedef {Record<string, Record<string, Excerpt[]>>} Notes by kind and reason
 * @typedef {object} Index the contents of go-code.json
 * @property {Record<string, {file: string, line: number, text: string}>} functions
 * @property {Notes} notes
 * @property {Record<string, {handler: Excerpt[], notes: Notes}>} messages
 * @property {Record<string, Excerpt[]>} rules
 * @property {number} simulator
 * @property {string} [commit]
 * @property {string} checksum
 */

const ANY_REASON = "*"; // the note copies its reason from a message

/** @returns {Promise<Index>} */
async function loadIndex() {
	const response = await fetchPart(new URL("../../dist/go-code.json", import.meta.url));
	if (!response.ok) throw new Error(`go-code.json: status ${response.status}`);
	return response.json();
}

/**
 * excerptsFor returns the functions that make a decision, followed by those that handle its message.
 * It returns undefined if this version has none.
 * @param {Index} index @param {Decision} decision
 */
function excerptsFor(index, { note = "", reason = "", message = "", rule }) {
	if (rule) return index.rules[rule];
	const { handler = [], notes = {} } = index.messages[message.toLowerCase()] ?? {};
	const reasons = { ...index.notes[note], ...notes[note] };
	const deciding = note ? reasons[reason] ?? reasons[ANY_REASON] : [];
	if (!deciding) return undefined;
	const all = [...deciding, ...handler.filter(h => !deciding.some(e => e.function === h.function))];
	return all.length > 0 ? all : undefined;
}

/**
 * caveats lists the ways in which the code that ran may differ from the code that is shown.
 * @param {Index} index @param {Source} source
 */
const caveats = (index, { kind, uri = "", rules }) => [
	kind === "live" && "The live servers may run another version of this code.",
	kind === "recording" && "The recording may come from another version of this code.",
	kind === "simulation" && rules !== index.simulator && "This run uses an earlier version of this code.",
	/[?&]bug=[^&]/.test(uri) && "A rule is switched off in this run. This is the code with all rules on.",
].filter(Boolean);

/** @param {Index} index @param {Excerpt} excerpt */
function excerptMarkup(index, { function: name, lines = [], rule }) {
	const { file, line: first, text } = index.functions[name];
	const rows = colouredLines(file, text).map((code, i) => {
		const number = html`<span class="number" aria-hidden="true">${first + i}</span>`;
		return lines.includes(first + i) ? html`<mark>${number}<code>${code}</code></mark>`
			: html`<div>${number}<code>${code}</code></div>`;
	});
	return html`<section>
		<h3><b translate="no">${name}</b><span translate="no">${file}:${first}</span>${rule
			&& html`<span>called as</span><code translate="no">n.rules.${rule}</code>`}</h3>
		<div class="lines" translate="no">${rows}</div></section>`;
}

class GoCode extends Panel {
	/** @type {Source} */ #source = {};
	/** @type {Index | undefined} */ #index;
	/** @type {Decision | undefined} */ #wanted;

	build() {
		fill(this, html`<dialog aria-labelledby="go-code-title">
			<header><h2 id="go-code-title">Go code</h2>
				<button type="button" class="button only-icon close" aria-label="Close">${icon("close")}</button>
				<nav aria-label="Functions"></nav></header>
			<div class="excerpts" tabindex="0" role="region" aria-labelledby="go-code-title" autofocus></div>
			<footer aria-live="polite"></footer></dialog>`);
		this.listen("click", ".close", () => this.find("dialog").close());
		this.listen("click", "nav button", (/** @type {HTMLElement} */ button) =>
			this.#scrollTo(this.find(".excerpts").children[Number(button.dataset.at)]));
		// The page's shortcuts must not act on the cluster behind the dialog.
		this.addEventListener("keydown", e => e.stopPropagation());
	}

	/** @param {{source?: Source}} view */
	render(view) { this.#source = view?.source ?? {}; }

	/**
	 * show opens the dialog for a recorded note and its reason, for the handler of a message, for both,
	 * or for the rule "commit". When the dialog closes, the browser returns the focus.
	 * @param {Decision} decision
	 */
	async show(decision) {
		const dialog = this.find("dialog"), code = this.find(".excerpts");
		this.#wanted = decision;
		for (const part of [code, this.find("nav"), this.find("footer")]) fill(part, html``);
		if (!dialog.open) dialog.showModal();
		this.#index ??= await loadIndex().catch(() => undefined);
		const index = this.#index;
		if (this.#wanted !== decision) return;
		if (index) this.#list(index, excerptsFor(index, decision));
		else fill(code, html`<p role="alert">${why()}</p>`);
	}

	/** @param {Index} index @param {Excerpt[] | undefined} excerpts */
	#list(index, excerpts) {
		const code = this.find(".excerpts");
		fill(code, excerpts ? html`${excerpts.map(excerpt => excerptMarkup(index, excerpt))}`
			: html`<p>This version of the code makes no such decision.</p>`);
		const marked = code.querySelector("mark");
		fill(this.find("footer"), html`${caveats(index, this.#source).map(text => html`<p><b>${text}</b></p>`)}
			<p>${marked && html`<span>The marked lines can lead to this decision.</span> `}<span>${index.commit
				? "Source at commit" : "Source with checksum"}</span> <code translate="no">${index.commit ?? index.checksum}</code></p>`);
		if (!excerpts) return;
		fill(this.find("nav"), html`${excerpts.length > 1 && excerpts.map(({ function: name }, i) =>
			html`<button type="button" class="button" translate="no" data-at="${i}">${name.replace("Node.", "")}</button>`)}`);
		this.#scrollTo(code.children[0]);
	}

	/**
	 * scrollTo shows a function from its start, or further down if its first marked line would be hidden.
	 * @param {Element} section
	 */
	#scrollTo(section) {
		const code = this.find(".excerpts"), { top, bottom, height } = code.getBoundingClientRect();
		code.scrollTop += section.getBoundingClientRect().top - top;
		const mark = section.querySelector("mark")?.getBoundingClientRect();
		if (mark && mark.bottom + mark.height > bottom) code.scrollTop += mark.bottom - bottom + height / 3;
	}
}

define("go-code", GoCode);
