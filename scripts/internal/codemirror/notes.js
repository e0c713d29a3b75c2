// Draws the editor's notes (marks, chips and the problem) as decorations, and indents wrapped lines.

import { StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, WidgetType } from "@codemirror/view";

/** @import { Range, StateEffectType, Text } from "@codemirror/state" */
/** @import { Annotations, Note } from "../../../static/features/editor/text-box.js" */

const MIN_WRAPPED_LENGTH = 24; // shorter lines fit on any screen
const MAX_INDENT = 20; // columns

/** @type {StateEffectType<Annotations>} */
export const setNotes = StateEffect.define();

class NoteWidget extends WidgetType {
	/** @param {Note} note */
	constructor(note) {
		super();
		this.note = note;
	}

	/** @param {NoteWidget} other */
	eq(other) { return other.note.key === this.note.key; }

	toDOM() { return this.note.render(); }

	/** A click on a note places the cursor, unless it is for a button. @param {Event} e */
	ignoreEvent(e) { return e.target instanceof Element && e.target.closest("button") !== null; }
}

/**
 * hangingIndents indents the rest of a wrapped line further than its start.
 * @param {Text} doc @returns {Range<Decoration>[]}
 */
function hangingIndents(doc) {
	const ranges = [];
	let from = 0;
	for (const text of doc.iterLines()) {
		if (text.length >= MIN_WRAPPED_LENGTH) {
			const columns = Math.min(Math.max(0, text.search(/[^ ]/)), MAX_INDENT) + 2;
			ranges.push(Decoration.line({ attributes: { style: `--hang: ${columns}ch` } }).range(from));
		}
		from += text.length + 1;
	}
	return ranges;
}

/** @param {Text} doc @param {Annotations | null} annotations */
function decorate(doc, annotations) {
	const { marks = [], problem = null } = annotations ?? {};
	const ranges = hangingIndents(doc);
	for (const note of problem ? [...marks, problem] : marks) {
		if (note.line > doc.lines) continue;
		const { from, to, text } = doc.line(note.line), isProblem = note === problem;
		ranges.push(Decoration.line({ attributes: note.attributes }).range(from));
		if (note.key) ranges.push(Decoration.widget({ widget: new NoteWidget(note), side: 1, block: isProblem }).range(to));
		const word = isProblem && problem.column > 0 && /^(?:[\w$]+|\S)/u.exec(text.slice(problem.column - 1));
		if (word) {
			const start = from + problem.column - 1;
			ranges.push(Decoration.mark({ class: "at-problem" }).range(start, start + word[0].length));
		}
	}
	return { annotations, decorations: Decoration.set(ranges, true) };
}

/** notes holds the annotations. They refer to line numbers, so the editor renews them after each edit. */
export const notes = StateField.define({
	create: state => decorate(state.doc, null),
	update(value, tr) {
		const annotations = tr.effects.find(effect => effect.is(setNotes))?.value;
		return annotations || tr.docChanged ? decorate(tr.newDoc, annotations ?? value.annotations) : value;
	},
	provide: field => EditorView.decorations.from(field, value => value.decorations),
});
