// Folds the sections of the other levels. A folded section shows only its heading. It opens while a
// mark or the problem is inside it, and stays open once the cursor has been there. A later level's
// section has that level's instructions, so it opens only for the current line or a wrong one.

import { StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, WidgetType } from "@codemirror/view";
import { setNotes } from "./notes.js";

/** @import { StateEffectType, Text, Transaction } from "@codemirror/state" */
/** @import { Host, Note, Section } from "../../../static/features/editor/text-box.js" */

/**
 * @typedef {object} Folds
 * @property {number | null} level the section that is never folded; null if none is folded
 * @property {Section[]} sections
 * @property {number[]} opened the levels that the visitor has opened
 * @property {number[]} noted the levels that are open because of a mark or the problem
 */

/** @type {StateEffectType<number | null>} folds all sections but one */
export const setFolds = StateEffect.define();

/** FoldLabel ends the heading of a folded section. */
class FoldLabel extends WidgetType {
	/** @param {string} label */
	constructor(label) {
		super();
		this.label = label;
	}

	/** @param {FoldLabel} other */
	eq({ label }) { return label === this.label; }

	toDOM() { return Object.assign(document.createElement("span"), { className: "fold", textContent: this.label }); }

	/** A click places the cursor, which opens the section. */
	ignoreEvent() { return false; }
}

/** @param {Section[]} sections @param {number[]} lines */
const levelsAt = (sections, lines) =>
	sections.filter(({ first, last }) => lines.some(line => line >= first && line <= last)).map(s => s.level);

/**
 * markedLevels returns the levels whose sections the marks open.
 * @param {Section[]} sections @param {Note[]} marks @param {number | null} shown
 */
function markedLevels(sections, marks, shown) {
	const urgent = marks.filter(({ attributes }) => "aria-current" in attributes || "data-wrong" in attributes);
	return [...levelsAt(sections, marks.map(mark => mark.line)).filter(level => level < (shown ?? Infinity)),
		...levelsAt(sections, urgent.map(mark => mark.line))];
}

/** @param {Folds} old @param {Transaction} tr @param {Host} host @returns {Folds} */
function updated(old, tr, host) {
	let { level, opened, noted } = old;
	const sections = tr.docChanged ? host.sectionsOf(tr.newDoc.toString()) : old.sections;
	if (tr.selection || tr.docChanged) {
		opened = [...new Set([...opened, ...levelsAt(sections, [tr.newDoc.lineAt(tr.newSelection.main.head).number])])];
	}
	for (const effect of tr.effects) {
		if (effect.is(setFolds)) {
			[level, opened] = [effect.value, []];
		} else if (effect.is(setNotes)) {
			const { marks, problem, steady } = effect.value;
			const forProblem = levelsAt(sections, problem ? [problem.line] : []);
			noted = [...new Set([...forProblem, ...steady ? noted : markedLevels(sections, marks, level)])];
		}
	}
	return { level, sections, opened, noted };
}

/** @param {Folds} folds @param {Text} doc @param {Host} host */
function decorate({ level: shown, sections, opened, noted }, doc, host) {
	const foldable = sections.filter(({ level, first, last }) => shown !== null && level !== shown && last > first);
	return Decoration.set(foldable.flatMap(({ level, first, last }) => {
		if (opened.includes(level) || noted.includes(level)) return [];
		const widget = new FoldLabel(host.translate(last - first === 1 ? "1 line" : `${last - first} lines`));
		return Decoration.replace({ widget }).range(doc.line(first).to, doc.line(last).to);
	}));
}

/** folds returns the extension. @param {Host} host */
export const folds = host => StateField.define({
	/** @returns {Folds} */
	create: state => ({ level: null, sections: host.sectionsOf(state.doc.toString()), opened: [], noted: [] }),
	update: (old, tr) => updated(old, tr, host),
	provide: field => EditorView.decorations.compute([field], state => decorate(state.field(field), state.doc, host)),
});
