// Turns an execution into one mark for each line that ran. marks.css draws them.

import { html } from "../../text/html.js";
import { effectsOf, limited } from "./effects.js";

const MAX_EFFECTS = 3; // beside a line
const MAX_CURRENT_EFFECTS = 12; // beside the current line

/**
 * @typedef {object} Mark
 * @property {number} line from 1
 * @property {Record<string, string>} attributes of the line's row
 * @property {ReturnType<typeof html>} effects the chips that say what the line did
 * @property {number} nextIndex the line's next occurrence in the execution, or else its first
 */

/**
 * marksOf returns the marks of the executed lines that are in the same file as the current line.
 * @param {import("./follower.js").Execution} execution @param {number} index the current line
 * @param {number} wrong the index of a wrong decision, or -1 @param {import("./effects.js").NameOf} nameOf
 * @returns {Mark[]}
 */
export function marksOf(execution, index, wrong, nameOf) {
	const { file = "", line: current = 1 } = execution.lines[index];
	/** @type {Map<number, number[]>} the indexes at which each line ran */
	const runs = new Map();
	execution.lines.forEach(({ file: name, line = 0 }, i) => {
		if (name !== file) return;
		if (!runs.has(line)) runs.set(line, []);
		runs.get(line)?.push(i);
	});
	return [...runs].map(([line, indexes]) => {
		const isCurrent = line === current, isWrong = indexes.includes(wrong);
		/** @type {Record<string, string>} */
		const attributes = { "data-run": indexes[0] <= index ? "earlier" : "later" };
		if (isWrong) attributes["data-wrong"] = "";
		if (isCurrent) attributes["aria-current"] = "step";
		const effects = (isCurrent ? [index] : indexes).flatMap(i => effectsOf(execution, i, nameOf));
		return {
			line,
			attributes,
			effects: html`${isWrong && html`<b>✗ <span>at the wrong decision</span></b> `}${
				limited(effects, isCurrent ? MAX_CURRENT_EFFECTS : MAX_EFFECTS)}`,
			nextIndex: indexes.find(i => i > index) ?? indexes[0],
		};
	});
}
