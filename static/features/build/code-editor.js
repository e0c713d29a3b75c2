// <code-editor> holds the visitor's file, and shows in it the lines of the run on the stage. Its parts
// are in features/editor. All members can be used before `ready` resolves.
//
// It dispatches "change" after the visitor has edited the text, but not when a script sets it, "run"
// for Ctrl+Enter or Cmd+Enter, and "navigate" before it moves the stage.

import { openLayer } from "../../commands/escape.js";
import { define } from "../../panels/panel.js";
import { fill, html, icon, setAttr, setText, spoken } from "../../text/html.js";
import { Attention } from "../editor/attention.js";
import { missingIndent, normalized, sectionsOf } from "../editor/lines.js";
import { exampleNotes, markNotes, problemNote } from "../editor/notes.js";
import { suggestionsAt } from "../editor/suggestions.js";
import { createTextBox } from "../editor/text-box.js";
import { labText } from "../lab/lab-text.js";
import { CONTROLS, FOOTER, RunView } from "../source/run-view.js";

/** @typedef {import("../editor/notes.js").Problem} Problem */
/** @typedef {import("../editor/text-box.js").TextBox} TextBox */

const MAX_BYTES = 64 << 10; // jsraft.MaxSource
const TOO_LONG = "The code would be larger than 64 KiB, so this change was not made.";
const EDITED = "The code has changed since this run.";
export const KEYS = "Ctrl+Enter runs the tests. Esc, then Tab leaves the editor.";

/** @param {string} text */
const fits = text => new TextEncoder().encode(text).length <= MAX_BYTES;

export class CodeEditor extends RunView {
	/** resolves when the text box is shown */ ready = Promise.resolve();
	/** while set, the editor neither scrolls to the lines of the run nor unfolds them */ pinned = false;
	/** @type {TextBox | null} */ #box = null;
	/** @type {((box: TextBox) => void)[]} the calls that wait for the text box */ #waiting = [];
	/** @type {Attention | null} */ #attention = null;
	#text = "";
	#hasText = false;
	#readOnly = false;
	/** @type {import("../source/run-view.js").Moment | null} */ #moment = null;
	/** @type {{problem: Problem, text: string} | null} with the text in which it was found */ #problem = null;
	/** @type {{calls: import("./example-picture.js").Call[], text: string} | null} */ #example = null;
	#currentLine = 0;
	/** @type {(() => void) | null} a scroll that waits until the editor is visible */ #scroll = null;

	build() {
		setAttr(this, "role", "region");
		setAttr(this, "aria-label", "Code");
		fill(this, html`<header>${CONTROLS}
				<div class="notes"><p class="note" role="status"></p><p class="edited">${EDITED}</p><p class="keys">${KEYS}</p></div>
				<button type="button" class="button only-icon" data-history="undo" title="Undo the last edit"
					aria-label="Undo the last edit">${icon("undo")}</button>
				<button type="button" class="button only-icon" data-history="redo" title="Redo the edit"
					aria-label="Redo the edit">${icon("undo")}</button>
			</header>
			<div class="listing editable" dir="ltr"></div>
			<p class="refusal" role="alert"></p><p class="unseen spoken-problem" role="alert"></p>${FOOTER}`);
		super.build();
		const listing = this.find(".listing");
		this.#attention = new Attention(listing, () => this.dispatchEvent(new Event("run")));
		// Any key can open the list of suggested names.
		listing.addEventListener("keydown", () => openLayer(this, () => this.closeCompletion(), () => Boolean(this.#box?.hasCompletion())));
		// The change events of the controls inside must not be taken for the editor's own.
		this.addEventListener("change", e => e.target !== this && e.stopImmediatePropagation());
		this.listen("click", "[data-history]", (/** @type {any} */ button) => this.stepHistory(button.dataset.history));
		new ResizeObserver(() => this.#scroll?.()).observe(listing);
		this.ready = this.#load(listing);
		/** @type {any} */ (globalThis).raftariumLoading?.(this.ready); // set only by the browser tests
	}

	/** value is the text. Setting it is one step that the visitor can undo. */
	get value() { return this.#text; }

	set value(text) {
		if (normalized(text) === this.#text) return;
		this.#set(normalized(text), "replace");
	}

	/**
	 * reset sets the text and clears the undo history, the marks and the problem. Use it for a
	 * different document, such as another level's code, so that undo cannot bring the old one back.
	 * It returns false, and changes nothing, if the text is too large.
	 * @param {string} text
	 */
	reset(text) {
		if (!this.#set(normalized(text), "reset")) return false;
		this.#moment = null;
		this.#example = null;
		this.#attention?.release();
		this.showProblem(null);
		return true;
	}

	get readOnly() { return this.#readOnly; }

	set readOnly(readOnly) {
		this.#readOnly = readOnly;
		setAttr(this, "data-read-only", readOnly);
		this.#withBox(box => box.setReadOnly(readOnly));
	}

	/** focus moves the keyboard focus into the text. */
	focus() { this.#withBox(box => box.focus()); }

	/**
	 * focusLevel scrolls to a level's section, puts the cursor there and folds the other sections.
	 * If the level is null or has no section, nothing is folded. It does nothing while the visitor types.
	 * @param {number | null} level
	 */
	focusLevel(level) {
		if (this.#attention?.editing) return;
		const section = sectionsOf(this.#text).find(s => s.level === level);
		this.#withBox(box => {
			if (section) box.moveCursor(section.first);
			box.foldExcept(section ? level : null);
		});
		if (section) this.#scrollTo(section.first, "start");
	}

	/** showProblem shows a problem of the current text at its line, or removes it. @param {Problem | null} problem */
	showProblem(problem) {
		this.#problem = problem && { problem, text: this.#text };
		fill(this.find(".spoken-problem"),
			problem ? html`${problem.line ? html`<span>Line ${problem.line}</span>: ` : ""}${labText(problem.text)}` : html``);
		const line = this.#annotate()?.line;
		if (line && !this.#attention?.editing) this.#scrollTo(line, "center");
	}

	/**
	 * showExample shows the lines that ran in an example with their values, or removes them.
	 * @param {{calls: import("./example-picture.js").Call[], text: string} | null} example with the text that ran
	 * @param {number} [top] the line to scroll to
	 */
	showExample(example, top) {
		this.#example = example;
		this.#annotate();
		if (top && !this.#attention?.editing) this.#scrollTo(top, "start");
	}

	/** closeCompletion closes the list of suggested names. */
	closeCompletion() { this.#box?.closeCompletion(); }

	/** @param {"undo" | "redo"} direction */
	stepHistory(direction) { this.#box?.step(direction); }

	/** reveal scrolls to a line and puts the cursor there, which unfolds its section. @param {number} line */
	reveal(line) {
		this.#withBox(box => box.moveCursor(line));
		this.#scrollTo(line, "center");
	}

	/** @param {View} view */
	render(view) {
		setAttr(this, "data-following", this.follower !== null);
		this.follow(view, this.follower, this.unavailable);
	}

	/** @param {import("../source/run-view.js").Moment | null} moment */
	showMoment(moment) {
		this.#moment = moment;
		this.#annotate();
	}

	revealCurrent() {
		if (this.pinned || this.#attention?.editing || this.#attention?.reading || this.#currentLine === 0) return;
		this.#scrollTo(this.#currentLine, "center");
	}

	focusLines() { this.find('[data-step="2"]').focus({ preventScroll: true }); }

	/** @param {HTMLElement} listing */
	async #load(listing) {
		const box = await createTextBox(listing, {
			accepts: text => this.#accepts(text),
			changed: () => {
				this.#text = box.text();
				this.#annotate();
				this.dispatchEvent(new Event("change"));
			},
			sectionsOf,
			suggestionsAt,
			missingIndent,
			translate: english => spoken.text(english),
		});
		this.#box = box;
		box.reset("");
		for (const call of this.#waiting.splice(0)) call(box);
		this.#annotate();
		this.#scroll?.();
	}

	/** @param {(box: TextBox) => void} call */
	#withBox(call) {
		if (this.#box) call(this.#box);
		else this.#waiting.push(call);
	}

	/** @param {string} text */
	#accepts(text) {
		const accepted = fits(text);
		setText(this.find(".refusal"), accepted ? "" : TOO_LONG);
		return accepted;
	}

	/** @param {string} text @param {"replace" | "reset"} how */
	#set(text, how) {
		if (!this.#accepts(text)) return false;
		const method = this.#hasText ? how : "reset"; // the first text cannot be undone
		[this.#text, this.#hasText] = [text, true];
		this.#withBox(box => box[method](text));
		this.#annotate();
		return true;
	}

	/** Shows the marks and the problem, and returns the problem's note. */
	#annotate() {
		const moment = this.#moment;
		/** @type {ReturnType<typeof markNotes>} */ let marks = [];
		if (this.#example) marks = exampleNotes(this.#example, this.#text);
		else if (moment) marks = markNotes(moment, this.#text);

		const problem = this.#problem && problemNote(this.#problem.problem, this.#problem.text, this.#text);
		this.#currentLine = marks.find(mark => "aria-current" in mark.attributes)?.line ?? 0;
		setAttr(this, "data-edited", moment !== null && normalized(moment.text) !== this.#text);
		this.#box?.annotate({ marks, problem, steady: this.pinned || Boolean(this.#attention?.editing),
			label: spoken.text("Code"), hint: spoken.text(KEYS) });
		return problem;
	}

	/** @param {number} line @param {"start" | "center"} align */
	#scrollTo(line, align) {
		this.#scroll = () => {
			if (!this.#box || !this.find(".listing").offsetParent) return;
			this.#scroll = null;
			this.#box.scrollTo(line, align);
		};
		this.#scroll();
	}
}

define("code-editor", CodeEditor);
