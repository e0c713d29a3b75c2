// The text box of the web UI's code editor, built on CodeMirror 6. This is the entry point of the
// bundle. It may import types from the web UI, but no code: the Host provides what it needs.
//
// CodeMirror adds a style element to a document, which the content security policy forbids. In a
// shadow root it uses a constructed style sheet instead.

import { acceptCompletion, closeBrackets, closeBracketsKeymap, closeCompletion, completionStatus } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, indentWithTab, isolateHistory, redo, undo } from "@codemirror/commands";
import { javascriptLanguage } from "@codemirror/lang-javascript";
import { bracketMatching, forceParsing, HighlightStyle, indentOnInput, syntaxHighlighting } from "@codemirror/language";
import { Annotation, Compartment, EditorState } from "@codemirror/state";
import { EditorView, highlightSpecialChars, keymap, lineNumbers, tooltips } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { completion } from "./completion.js";
import { folds, setFolds } from "./folds.js";
import { notes, setNotes } from "./notes.js";

/** @import { Annotations, Host, TextBox } from "../../../static/features/editor/text-box.js" */

/** scripted marks the transactions that the visitor did not cause. */
const scripted = Annotation.define();

/** The web UI's style sheets define the colours of these classes. */
const highlighting = HighlightStyle.define([
	{ tag: [tags.keyword, tags.bool, tags.null], class: "keyword" },
	{ tag: [tags.string, tags.regexp, tags.number], class: "string" },
	{ tag: tags.comment, class: "comment" },
]);

/** indentEmptyLines indents an empty line when the visitor starts to type on it. @param {Host} host */
const indentEmptyLines = host => EditorView.inputHandler.of((view, from, to, typed) => {
	const indent = !view.compositionStarted && host.missingIndent(view.state.doc.toString(), from, typed);
	if (!indent) return false;
	const insert = indent + typed;
	view.dispatch({ changes: { from, to, insert }, selection: { anchor: from + insert.length }, userEvent: "input.type" });
	return true;
});

/**
 * typeAcrossLines applies typed text itself if it contains or replaces a line break. The browser would
 * split or join the lines' elements, and add inline styles that the content security policy forbids.
 */
const typeAcrossLines = EditorView.domEventHandlers({
	beforeinput({ inputType, data, cancelable }, view) {
		const { state } = view, { from, to } = state.selection.main;
		if (inputType !== "insertText" || !data || !cancelable || view.compositionStarted || state.readOnly) return false;
		if (!/[\r\n]/.test(data) && to <= state.doc.lineAt(from).to) return false;
		const typed = () => state.update(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
		if (!state.facet(EditorView.inputHandler).some(handle => handle(view, from, to, data, typed))) view.dispatch(typed());
		return true;
	},
});

/** @implements {TextBox} */
export class CodeMirrorBox {
	#view;
	#host;
	#settings = new Compartment();
	#readOnly = false;
	/** @type {"start" | "center"} of the last call of scrollTo */ #align = "start";
	/** @type {number | null} */ #level = null;
	/** @type {Annotations} */ #annotations = { marks: [], problem: null, steady: false, label: "", hint: "" };

	/** @param {HTMLElement} parent an element in a shadow root @param {Host} host */
	constructor(parent, host) {
		this.#host = host;
		this.#view = new EditorView({ parent, state: this.#newState("") });
	}

	text() { return this.#view.state.doc.toString(); }

	/** @param {string} text */
	replace(text) {
		const { state } = this.#view, doc = state.toText(text);
		const line = Math.min(state.doc.lineAt(state.selection.main.head).number, doc.lines);
		this.#view.dispatch({
			changes: { from: 0, to: state.doc.length, insert: doc },
			selection: { anchor: doc.line(line).from },
			annotations: [scripted.of(true), isolateHistory.of("full")],
		});
	}

	/** @param {string} text */
	reset(text) {
		this.#view.setState(this.#newState(text));
		forceParsing(this.#view, text.length); // otherwise the colours appear later
		this.foldExcept(this.#level);
	}

	/** @param {"undo" | "redo"} direction */
	step(direction) { (direction === "undo" ? undo : redo)(this.#view); }

	/** @param {boolean} readOnly */
	setReadOnly(readOnly) {
		this.#readOnly = readOnly;
		this.#view.dispatch({ effects: this.#settings.reconfigure(this.#currentSettings()) });
	}

	/** @param {Annotations} annotations */
	annotate(annotations) {
		const old = this.#annotations;
		this.#annotations = annotations;
		const effects = [];
		const shown = this.#view.state.field(notes).annotations;
		if (JSON.stringify(shown) !== JSON.stringify(annotations)) effects.push(setNotes.of(annotations));
		if (annotations.hint !== old.hint || Boolean(annotations.problem) !== Boolean(old.problem)) {
			effects.push(this.#settings.reconfigure(this.#currentSettings()));
		}
		if (effects.length > 0) this.#view.dispatch({ effects });
	}

	/** @param {number | null} level */
	foldExcept(level) {
		this.#level = level;
		this.#view.dispatch({ effects: setFolds.of(level) });
	}

	/** @param {number} line */
	moveCursor(line) { this.#view.dispatch({ selection: { anchor: this.#startOf(line) } }); }

	/** @param {number} line @param {"start" | "center"} align */
	scrollTo(line, align) {
		this.#align = align;
		this.#view.dispatch({ effects: EditorView.scrollIntoView(this.#startOf(line), { y: "center" }) });
	}

	hasCompletion() { return completionStatus(this.#view.state) !== null; }

	closeCompletion() { closeCompletion(this.#view); }

	focus() { this.#view.focus(); }

	/**
	 * Performs the scroll that scrollTo has requested, once the line's position is known. CodeMirror
	 * itself would scroll the page as well, and take the stage out of view.
	 * @param {number} at
	 */
	#scroll(at) {
		const { scrollDOM, documentPadding } = this.#view, { scrollTop, clientHeight } = scrollDOM;
		const block = this.#view.lineBlockAt(at), top = block.top + documentPadding.top, margin = clientHeight / 6;
		if (this.#align === "start") scrollDOM.scrollTop = top;
		else if (top - scrollTop < margin || top + block.height - scrollTop > clientHeight - margin) {
			// The lines above have led to this one, so they get more of the space.
			scrollDOM.scrollTop = top - Math.max(0, clientHeight - block.height) * 0.75;
		}
		return true;
	}

	/** @param {number} line */
	#startOf(line) {
		const { doc } = this.#view.state;
		return doc.line(Math.min(Math.max(1, line), doc.lines)).from;
	}

	#currentSettings() {
		const { label, hint, problem } = this.#annotations, { translate } = this.#host;
		return [
			EditorState.readOnly.of(this.#readOnly),
			EditorView.editable.of(!this.#readOnly), // a phone shows its keyboard for editable text
			EditorView.contentAttributes.of({ "aria-label": label, "aria-description": hint,
				"aria-invalid": String(Boolean(problem)), tabindex: "0" }),
			EditorState.phrases.of({ Completions: translate("Completions") }),
		];
	}

	/** @param {string} doc */
	#newState(doc) {
		const host = this.#host;
		return EditorState.create({ doc, extensions: [
			this.#settings.of(this.#currentSettings()),
			host.plain ? [] : [javascriptLanguage, syntaxHighlighting(highlighting), bracketMatching(), closeBrackets(),
				indentOnInput(), completion(host)],
			highlightSpecialChars(),
			lineNumbers(), EditorView.lineWrapping, EditorState.tabSize.of(2),
			history(), indentEmptyLines(host), typeAcrossLines, notes, folds(host),
			EditorView.scrollHandler.of((_, { head }, { y }) => y === "center" && this.#scroll(head)),
			tooltips({ tooltipSpace: view => view.dom.getBoundingClientRect() }),
			keymap.of([{ key: "Tab", run: acceptCompletion }, indentWithTab, ...closeBracketsKeymap, ...defaultKeymap,
				...historyKeymap, { key: "Mod-Shift-z", run: redo }]),
			// The page imports a dropped file, so CodeMirror must not insert it too.
			EditorView.domEventHandlers({ drop: e => Boolean(e.dataTransfer?.files.length) }),
			EditorState.transactionFilter.of(tr => (!tr.docChanged || host.accepts(tr.newDoc.toString()) ? tr : [])),
			EditorView.updateListener.of(({ transactions, state }) => {
				const own = transactions.filter(tr => !tr.annotation(scripted));
				if (own.some(tr => tr.docChanged)) host.changed();
				if (own.some(tr => tr.docChanged || tr.selection)) host.cursorMoved?.(state.doc.lineAt(state.selection.main.head).number);
			}),
		] });
	}
}
