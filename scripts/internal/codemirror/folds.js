// Folds the sections of the other levels. A folded section shows only its heading. It opens while a
// mark or the problem is inside it, and stays open once the cursor has been there.

import { StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, WidgetType } from "@codemirror/view";
import { setNotes } from "./notes.js";

/** @import { StateEffectType, Text, Transaction } from "@codemirror/state" */
/** @import { Host, Section } from "../../../static/features/editor/text-box.js" */

/**
 * @typedef {object} Folds
 * @property {number | null} level the section that is never folded; null if none is folded
 * @property {Section[]} sections
 * @property {number[]} opened the levels that the visitor has opened
 * @property {number[]} noted the levels that are open because of a mark or the problem
 */

/** @type {StateEffectType<number | null>} folds all sections but one */
export const setFolds = StateEffect.define();

/** @type {StateEffectType<{level: number, open: boolean}>} */
const toggleFold = StateEffect.define();

/** FoldButton ends the heading of a section that can be folded. */
class FoldButton extends WidgetType {
	/** @param {number} level @param {boolean} open @param {string} label */
	constructor(level, open, label) {
		super();
		this.level = level;
		this.open = open;
		this.label = label;
	}

	/** @param {FoldButton} other */
	eq({ level, open, label }) { return level === this.level && open === this.open && label === this.label; }

	/** @param {EditorView} view */
	toDOM(view) {
		// The keyboard opens a section with the cursor, so the button is not a tab stop.
		const button = Object.assign(document.createElement("button"),
			{ type: "button", className: "fold", tabIndex: -1, textContent: this.label, ariaExpanded: String(this.open) });
		button.addEventListener("mousedown", e => e.preventDefault()); // the focus stays where it is
		button.addEventListener("click", () => view.dispatch({ effects: toggleFold.of({ level: this.level, open: !this.open }) }));
		return button;
	}
}

/** @param {Section[]} sections @param {number[]} lines */
const levelsAt = (sections, lines) =>
	sections.filter(({ first, last }) => lines.some(line => line >= first && line <= last)).map(s => s.level);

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
		} else if (effect.is(toggleFold)) {
			const isOther = (/** @type {number} */ other) => other !== effect.value.level;
			opened = effect.value.open ? [...opened, effect.value.level] : opened.filter(isOther);
			noted = noted.filter(isOther);
		} else if (effect.is(setNotes)) {
			const { marks, problem, steady } = effect.value;
			const forProblem = levelsAt(sections, problem ? [problem.line] : []);
			noted = [...new Set([...forProblem, ...steady ? noted : levelsAt(sections, marks.map(mark => mark.line))])];
		}
	}
	return { level, sections, opened, noted };
}

/** @param {Folds} folds @param {Text} doc @param {Host} host */
function decorate({ level: shown, sections, opened, noted }, doc, host) {
	const foldable = sections.filter(({ level, first, last }) => shown !== null && level !== shown && last > first);
	return Decoration.set(foldable.flatMap(({ level, first, last }) => {
		const heading = doc.line(first), open = opened.includes(level) || noted.includes(level);
		const widget = new FoldButton(level, open, host.translate(last - first === 1 ? "1 line" : `${last - first} lines`));
		return open ? Decoration.widget({ widget, side: 1 }).range(heading.to)
			: Decoration.replace({ widget }).range(heading.to, doc.line(last).to);
	}));
}

/** folds returns the extension. @param {Host} host */
export const folds = host => StateField.define({
	/** @returns {Folds} */
	create: state => ({ level: null, sections: host.sectionsOf(state.doc.toString()), opened: [], noted: [] }),
	update: (old, tr) => updated(old, tr, host),
	provide: field => EditorView.decorations.compute([field], state => decorate(state.field(field), state.doc, host)),
});
