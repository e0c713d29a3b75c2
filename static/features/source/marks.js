// Turns an execution into one mark for each line that ran. marks.css draws them.

import { html } from "../../text/html.js";
import { effectsOf, limited, valuesMarkup } from "./effects.js";

const MAX_EFFECTS = 3; // beside a line
const MAX_CURRENT_EFFECTS = 12; // beside the current line

/**
 * @typedef {object} Mark
 * @property {number} line from 1
 * @property {Record<string, string>} attributes of the line's row
 * @property {ReturnType<typeof html>} effects its values, and the chips that say what it did
 * @property {number} nextIndex the line's next occurrence in the execution, or else its first
 */

/**
 * marksOf returns the marks of the executed lines that are in the same file as the current line.
 * The head of a function and the later lines of a statement get a mark if they have values, or if
 * they are the current or the wrong line. Go records only the first line of a statement, but reports
 * a crash at the line of the failing expression.
 * @param {import("./run-view.js").Moment} moment @returns {Mark[]}
 */
export function marksOf({ execution, index, line: asked, wrong, wrongLine, nameOf }) {
	const { lines } = execution, { file = "", line: statement = 1 } = lines[index], current = asked || statement;
	/** @type {Map<number, number[]>} the indexes at which each line ran */
	const runs = new Map();
	lines.forEach(({ file: name, line: first = 0, values = [] }, i) => {
		if (name !== file) return;
		const requested = [(i === index && current) || first, (i === wrong && wrongLine) || first];
		for (const line of new Set([first, ...values.map(value => value.line), ...requested])) {
			if (!runs.has(line)) runs.set(line, []);
			runs.get(line)?.push(i);
		}
	});
	return [...runs].map(([line, indexes]) => {
		const isCurrent = line === current, isWrong = indexes.includes(wrong) && line === (wrongLine || lines[wrong].line);
		/** @type {Record<string, string>} */
		const attributes = { "data-run": indexes[0] <= index ? "earlier" : "later" };
		if (isWrong) attributes["data-wrong"] = "";
		if (isCurrent) attributes["aria-current"] = "step";
		const effects = (isCurrent ? [index] : indexes).filter(i => lines[i].line === line)
			.flatMap(i => effectsOf(execution, i, nameOf));
		/** @param {number} i */
		const valuesAt = i => (lines[i].values ?? []).filter(value => value.line === line).map(value => value.text);
		// As in a debugger, a line that ran several times shows its most recent values.
		const withValues = indexes.filter(i => valuesAt(i).length > 0);
		const shown = withValues.findLast(i => i <= index) ?? withValues[0] ?? indexes[0];
		return {
			line,
			attributes,
			effects: html`${isWrong && html`<b>✗ <span>at the wrong decision</span></b> `}${valuesMarkup(valuesAt(shown))}${
				limited(effects, isCurrent ? MAX_CURRENT_EFFECTS : MAX_EFFECTS)}`,
			nextIndex: indexes.find(i => i > index) ?? indexes[0],
		};
	});
}
