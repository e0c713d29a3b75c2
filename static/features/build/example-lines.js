// Chooses which of the lines that ran in a failing example the editor scrolls to.

import { sectionsOf } from "../editor/lines.js";

const MAX_LINES_ABOVE_WRONG = 10;

/**
 * topLine returns the line to show at the top of the editor, or 0 if no line ran. It prefers the section
 * of a wrong line, then the open section, and then the section whose rule the example tests.
 * @param {import("./example-picture.js").Example} example
 * @param {string} code @param {number} openLevel
 */
export function topLine({ calls = [], level }, code, openLevel) {
	const sections = sectionsOf(code), ran = calls.flatMap(call => call.lines ?? []);
	/** @param {number} line */
	const levelAt = line => sections.find(({ first, last }) => first <= line && line <= last)?.level;
	const wrong = ran.find(line => line.wrong)?.line;
	for (const wanted of wrong ? [levelAt(wrong)] : [openLevel, level]) {
		const lines = ran.map(({ line }) => line).filter(line => levelAt(line) === wanted);
		if (lines.length > 0) return Math.max(1, Math.min(...lines) - 1, (wrong ?? 0) - MAX_LINES_ABOVE_WRONG);
	}
	return calls.at(-1)?.lines?.[0]?.line ?? 0;
}
