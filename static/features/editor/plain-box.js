// The text box of a build without CodeMirror. A transparent <textarea> lies on top of a listing of
// the same text, which shows the colours, line numbers and marks. Both wrap at the same places.

import { keyName } from "../../commands/keys.js";
import { fill, html, setAttr } from "../../text/html.js";
import { centerRow } from "../source/listing.js";
import { colouredLines } from "../source/syntax.js";
import { History } from "./history.js";
import { commonEnds, INDENT, indentAfter, missingIndent, startOfLine } from "./lines.js";

/** @typedef {import("./history.js").Snapshot} Snapshot */
/** @typedef {import("./text-box.js").TextBox} TextBox */

const MERGED_INPUTS = ["insertText", "insertCompositionText", "deleteContentBackward", "deleteContentForward"];
const MIN_LINES_ABOVE_PROBLEM = 4; // the space that the message needs above its line

/** @implements {TextBox} */
export class PlainBox {
	#scroller;
	#host;
	/** @type {HTMLTextAreaElement} */ #area;
	/** @type {HTMLElement} */ #rows;
	#history = new History();
	/** @type {Snapshot} the state before the edit that is in progress */ #before = { text: "", start: 0, end: 0 };
	/** @type {string[]} the markup of each row */ #listed = [];
	/** @type {(() => void)[]} */ #removeNotes = [];
	#problemLine = 0;

	/** @param {HTMLElement} parent @param {import("./text-box.js").Host} host */
	constructor(parent, host) {
		fill(parent, html`<div class="plain-box"><div><textarea translate="no" spellcheck="false" autocapitalize="off"
			autocomplete="off" autocorrect="off"></textarea><div class="rows"></div></div></div>`);
		this.#host = host;
		this.#scroller = /** @type {HTMLElement} */ (parent.firstElementChild);
		this.#area = /** @type {HTMLTextAreaElement} */ (parent.querySelector("textarea"));
		this.#rows = /** @type {HTMLElement} */ (parent.querySelector(".rows"));
		this.#area.addEventListener("keydown", e => this.#key(e));
		this.#area.addEventListener("beforeinput", e => this.#beforeInput(e));
		this.#area.addEventListener("input", e => {
			const { inputType } = /** @type {InputEvent} */ (e);
			this.#commit(MERGED_INPUTS.includes(inputType) ? inputType : "");
		});
		// The browser scrolls the textarea when a line is added, before the listing has grown.
		this.#area.addEventListener("scroll", () => this.#area.scrollTo(0, 0));
		for (const kind of ["keyup", "click", "focus", "blur"]) this.#area.addEventListener(kind, () => this.#placeProblem());
		for (const kind of ["keyup", "click", "input"]) this.#area.addEventListener(kind, () => host.cursorMoved?.(this.#cursorLine()));
	}

	text() { return this.#area.value; }

	/** @param {string} text */
	replace(text) {
		const before = this.#snapshot(), after = { ...before, text, end: before.start };
		this.#history.record(before, after, "");
		this.#restore(after);
	}

	/** @param {string} text */
	reset(text) {
		this.#history = new History();
		this.#restore({ text, start: 0, end: 0 });
	}

	/** @param {"undo" | "redo"} direction */
	step(direction) {
		const snapshot = !this.#area.readOnly && this.#history.step(direction, this.#snapshot());
		if (!snapshot) return;
		this.#restore(snapshot);
		this.#changed();
	}

	/** @param {boolean} readOnly */
	setReadOnly(readOnly) { this.#area.readOnly = readOnly; }

	/** @param {import("./text-box.js").Annotations} annotations */
	annotate({ marks, problem, label, hint }) {
		this.#area.setAttribute("aria-label", label);
		this.#area.setAttribute("aria-description", hint);
		setAttr(this.#area, "aria-invalid", problem && "true");
		for (const remove of this.#removeNotes.splice(0)) remove();
		for (const note of problem ? [...marks, problem] : marks) {
			const row = this.#rows.children[note.line - 1], child = note.key ? note.render() : null;
			if (!row) continue;
			for (const [name, value] of Object.entries(note.attributes)) row.setAttribute(name, value);
			if (child) row.append(child);
			this.#removeNotes.push(() => {
				for (const name of Object.keys(note.attributes)) row.removeAttribute(name);
				child?.remove();
			});
		}
		this.#problemLine = problem?.line ?? 0;
		this.#placeProblem();
	}

	/** A textarea cannot fold its text. */
	foldExcept() {}

	/** A textarea suggests no names. */
	hasCompletion() { return false; }

	closeCompletion() {}

	/** @param {number} line */
	moveCursor(line) {
		const at = this.text().split("\n", line - 1).reduce((sum, text) => sum + text.length + 1, 0);
		this.#area.setSelectionRange(at, at);
	}

	/** @param {number} line @param {"start" | "center"} align */
	scrollTo(line, align) {
		const row = /** @type {HTMLElement | undefined} */ (this.#rows.children[line - 1]);
		if (row && align === "start") this.#scroller.scrollTop = row.offsetTop;
		else if (row) centerRow(this.#scroller, row);
	}

	focus() { this.#area.focus({ preventScroll: true }); }

	/** @returns {Snapshot} */
	#snapshot() { return { text: this.#area.value, start: this.#area.selectionStart, end: this.#area.selectionEnd }; }

	#cursorLine() { return this.text().slice(0, this.#area.selectionEnd).split("\n").length; }

	/** @param {Snapshot} snapshot */
	#restore({ text, start, end }) {
		this.#area.value = text;
		this.#area.setSelectionRange(start, end);
		this.#list();
	}

	/** Updates the rows that have changed. */
	#list() {
		this.#before = this.#snapshot();
		const lines = colouredLines(this.#host.plain ? "" : "raft.js", this.text() + "\n", { whole: true });
		const listed = lines.map(String), { head, tail } = commonEnds(this.#listed, listed);
		const rows = [...this.#rows.children], added = document.createElement("template");
		fill(added, html`${lines.slice(head, lines.length - tail).map(line =>
			html`<div><code translate="no" aria-hidden="true">${line}</code></div>`)}`);
		for (const row of rows.slice(head, rows.length - tail)) row.remove();
		this.#rows.insertBefore(added.content, rows[rows.length - tail] ?? null);
		this.#scroller.style.setProperty("--digits", String(Math.max(3, String(lines.length).length)));
		this.#listed = listed;
	}

	/** Accepts or reverts the edit that the textarea has just made. @param {string} kind see History.record */
	#commit(kind) {
		if (!this.#host.accepts(this.text())) {
			this.#restore(this.#before);
			return;
		}
		this.#history.record(this.#before, this.#snapshot(), kind);
		this.#list();
		this.#changed();
	}

	#changed() {
		this.#host.changed();
		const row = /** @type {HTMLElement} */ (this.#rows.children[this.#cursorLine() - 1]);
		if (row.offsetHeight < this.#scroller.clientHeight) row.scrollIntoView({ block: "nearest" });
	}

	/** Keeps the problem's message, which covers other lines, away from the cursor. */
	#placeProblem() {
		const cursorBelow = document.activeElement === this.#area && this.#cursorLine() > this.#problemLine;
		this.#rows.toggleAttribute("data-problem-above", cursorBelow && this.#problemLine > MIN_LINES_ABOVE_PROBLEM);
	}

	/** @param {InputEvent} e */
	#beforeInput(e) {
		this.#before = this.#snapshot();
		const { text, start, end } = this.#before;
		const lineStart = startOfLine(text, start), typed = text.slice(lineStart, start);
		const indent = e.inputType === "insertText" && missingIndent(text, start, e.data ?? "");
		if (e.inputType === "historyUndo" || e.inputType === "historyRedo") {
			this.step(e.inputType === "historyUndo" ? "undo" : "redo");
		} else if (e.inputType === "insertLineBreak") {
			this.#edit("\n" + indentAfter(typed), start, end);
		} else if (indent) {
			this.#edit(indent + e.data, start, end);
		} else if (e.inputType === "insertText" && e.data === "}" && /^ {2,}$/.test(typed)) {
			this.#edit("}", start - INDENT.length, end);
		} else {
			return;
		}
		e.preventDefault();
	}

	/** @param {KeyboardEvent} e */
	#key(e) {
		if (this.#area.readOnly || e.altKey || e.isComposing) return;
		const key = keyName(e).replace("shift+", ""), command = e.ctrlKey || e.metaKey;
		if (command && key === "z") this.step(e.shiftKey ? "redo" : "undo");
		else if (e.ctrlKey && key === "y") this.step("redo");
		else if (!command && key === "tab") this.#indent(e.shiftKey);
		else return;
		e.preventDefault();
	}

	/** Indents the selected lines by one more or one less step. @param {boolean} less */
	#indent(less) {
		this.#before = this.#snapshot();
		const { text, start, end } = this.#before;
		const from = startOfLine(text, start), lineEnd = text.indexOf("\n", Math.max(start, end - 1));
		const old = text.slice(from, lineEnd < 0 ? text.length : lineEnd);
		const lines = less ? old.replace(/^(\t| {1,2})/gm, "") : old.replace(/^/gm, INDENT);
		if (lines === old) return;
		const newEnd = Math.max(from, end + lines.length - old.length);
		this.#area.setRangeText(lines, from, from + old.length);
		this.#area.setSelectionRange(start === end ? newEnd : from, newEnd);
		this.#commit("");
	}

	/** Replaces a range of the text. @param {string} text @param {number} start @param {number} end */
	#edit(text, start, end) {
		this.#area.setRangeText(text, start, end, "end");
		this.#commit("");
	}
}
