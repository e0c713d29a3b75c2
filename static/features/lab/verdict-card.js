// The base of the cards that show a verdict (the violation that the lab found) with its story (the
// numbered steps that led to it). Its controller is page.firstMode, a RunPresenter.
//
// Texts from the lab may contain the program's output. They are escaped like all text, and only
// the lab's own words in them are translated.

import { LOOKS, mannered } from "../../addresses/uri.js";
import { isStepKey } from "../../commands/keys.js";
import { Panel } from "../../panels/panel.js";
import { section, source, time } from "../../text/format.js";
import { fill, html, setAttr } from "../../text/html.js";
import { labText } from "./lab-text.js";

/** @typedef {import("./lab-link.js").Verdict} Verdict */
/** @typedef {import("./run-presenter.js").RunPresenter} RunPresenter */

const HEADINGS = { safety: "Your Raft broke a rule", liveness: "Your Raft made no progress",
	crash: "Your program failed" };

const ANNOUNCE_MILLIS = 700; // a status that changes faster than this is not read aloud

/** verbatim marks text from the program. @param {string} text */
export const verbatim = text => html`<span translate="no" lang="en">${text}</span>`;

/**
 * linesMarkup lists the lines of a step. The card adds their code when it has been fetched.
 * @param {import("./lab-link.js").Step["lines"]} lines @param {number} step
 */
const linesMarkup = (lines, step) => lines && html`<ul class="lines">${lines.map(({ file, line, effect, main, wrong }, i) =>
	html`<li ${main && "data-main"} ${wrong && "data-culprit"}><button type="button" data-step="${step}" data-line="${i}" title="Show this line in the source"
		>${verbatim(`${file}:${line}`)} <code translate="no"></code> <b>${labText(effect?.replaceAll(" -> ", " → ") ?? "")}</b></button></li>`)}</ul>`;

/** @param {import("./lab-link.js").Step} step @param {number} index @param {boolean} isButton */
function stepMarkup({ text, wrong, neutral, inferred, lines }, index, isButton) {
	const words = html`${wrong || neutral ? html`<strong>${labText(text)}</strong>` : labText(text)}${neutral
		&& html` <i title="This step may be correct in itself.">look here first</i>`}${inferred
		&& html` <i title="This was not observed. It follows from the messages that the server sent.">inferred</i>`}`;
	return html`<li>${isButton ? html`<button type="button" class="step" data-act="goTo" data-of="${index}">${words}</button>`
		: html`<p class="step">${words}</p>`}${linesMarkup(lines, index)}</li>`;
}

/** @param {Verdict} verdict */
function ruleMarkup({ rule, section: place, exhibit }) {
	const links = [];
	if (place) links.push([source(place), section(place)]);
	if (exhibit) {
		links.push([mannered(`?museum=${encodeURIComponent(exhibit)}`, location.search, LOOKS),
			"A similar bug in the museum"]);
	}
	return html`${labText(rule)} <span class="rule-links">${links.map(([href, text], i) => html`${i > 0 && " · "}<a href="${href}"
		target="_blank" rel="noopener noreferrer">${text}</a>`)}</span>`;
}

/** verdictMarkup returns the title, the story and the details of a verdict. @param {Verdict} verdict */
export function verdictMarkup(verdict, { stepsAreButtons = true } = {}) {
	const { kind, title, story, prints = [], detail, names } = verdict;
	const lines = prints.map(p => `${time(p.atMicros).replace(" s", "")} ${names[p.server - 1]}  ${p.text}`)
		.join("\n");
	return html`<p class="kind">${HEADINGS[kind] ?? HEADINGS.crash}</p>
		<h2 id="lab-title">${labText(title)}</h2>
		<ol class="story">${(story ?? []).map((step, i) => stepMarkup(step, i, stepsAreButtons))}</ol>
		${verdict.rule && html`<p class="rule">${ruleMarkup(verdict)}</p>`}
		<story-diagram></story-diagram>
		${lines && html`<pre class="prints" tabindex="0" role="group" aria-label="What the program printed"
			>${verbatim(lines)}</pre>`}
		${detail && html`<details ${kind === "crash" && "open"}><summary>Stack traces</summary><pre tabindex="0"
			>${verbatim(detail)}</pre></details>`}`;
}

export class VerdictCard extends Panel {
	#announced = "";
	#timer = 0;
	#layout = "";
	/** @type {unknown} the program whose code the story shows */ #program = null;
	/** @type {number | undefined} the step last rendered; undefined after the text changed */ #index;

	/**
	 * buildCard creates the card. A click on an element with data-act calls that method of page.firstMode.
	 * @param {unknown} buttons the markup of the buttons
	 */
	buildCard(buttons) {
		this.classList.add("verdict-card");
		fill(this, html`<section class="calm-card" aria-labelledby="lab-title"><div>
			<div class="words"></div>
			<p class="note" role="status"></p>
			<div class="buttons">${buttons}</div>
			<p class="unseen" aria-live="polite"></p></div></section>`);
		this.listen("click", "[data-act]", (/** @type {HTMLElement} */ b) =>
			this.intent("lab", { act: b.dataset.act, of: Number(b.dataset.of) }));
		this.listen("click", "[data-line]", (/** @type {HTMLElement} */ { dataset: { step, line } }) =>
			this.intent("lab", { act: "showLine", of: { step: Number(step), line: Number(line) } }));
		this.listen("click", ".sequence", () => this.intent("toggleSequence"));
		// From the text, only the Left and Right keys reach the page's shortcuts. Other keys scroll it.
		this.addEventListener("keydown", e => {
			if (!isStepKey(e) && !this.find(".buttons :focus")) e.stopPropagation();
		});
	}

	/**
	 * showText replaces the card's text. If the focus was in the old text, it moves to a button.
	 * @param {unknown} markup @param {string} announcement what screen readers say
	 */
	showText(markup, announcement) {
		const words = this.find(".words");
		const focused = words.contains(document.activeElement);
		fill(words, markup);
		words.scrollTop = 0;
		if (focused) this.find(".buttons > :not([hidden])")?.focus();
		[this.#index, this.#program] = [undefined, null];
		this.#announce(announcement);
	}

	/** renderStory marks the current step. @param {View} view @param {{firstMode: RunPresenter}} page */
	renderStory(view, page) {
		const { story, source: labSource } = page.firstMode;
		// Reopening a run replaces its program, and cancels the old program's requests.
		if (labSource?.program !== this.#program) this.#showCode(story?.steps ?? [], labSource);
		this.querySelectorAll(".story .step").forEach((step, i) =>
			setAttr(step, "aria-current", i === story?.index && "step"));
		setAttr(this.find(".sequence"), "aria-pressed", String(view.sequence));
		this.find("story-diagram")?.render(view, page);
		if (story && story.index !== (this.#index ?? story.index)) this.#revealStep(story.steps[story.index]?.text);
		this.#index = story?.index;
	}

	/** settle shows the current step, and if possible the title, after the card's size has changed. */
	settle() {
		const words = this.find(".words"), step = this.find(".story [aria-current]");
		const layout = `${words.clientWidth} ${words.clientHeight} ${words.scrollHeight}`;
		if (layout !== this.#layout && !this.find("details[open]")) {
			words.scrollTop = 0;
			step?.scrollIntoView({ block: "nearest" });
		}
		this.#layout = layout;
	}

	/** @param {import("./lab-link.js").Step[]} steps @param {RunPresenter["source"]} labSource */
	#showCode(steps, labSource) {
		const lines = steps.flatMap(step => step.lines ?? []);
		const program = labSource?.program;
		this.#program = program;
		this.querySelectorAll(".lines button > code").forEach(async (code, i) => {
			const text = await labSource?.lineText(lines[i].file, lines[i].line);
			if (program === this.#program) code.textContent = text ?? "";
		});
	}

	/**
	 * Scrolls to the current step and announces it to screen readers.
	 * @param {string} [text]
	 */
	#revealStep(text = "") {
		this.find(".story [aria-current]")?.parentElement.scrollIntoView({ block: "nearest" });
		this.#announce(text);
	}

	/** @param {string} text */
	#announce(text) {
		if (text === this.#announced) return;
		this.#announced = text;
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => fill(this.find("[aria-live]"), labText(text)), ANNOUNCE_MILLIS);
	}
}
