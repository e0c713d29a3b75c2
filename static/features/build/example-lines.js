// Chooses which of the lines that ran in a failing example the editor scrolls to.

import { sectionsOf } from "../editor/lines.js";

const MAX_LINES_ABOVE_WRONG = 10;
const MAX_HEAD_LINES = 6; // from a section's heading to the first statement of its first method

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
		if (lines.length === 0) continue;
		const first = Math.min(...lines), heading = sections.find(section => section.level === wanted)?.first ?? 0;
		const top = first - heading <= MAX_HEAD_LINES ? Math.min(first - 1, heading + 1) : first - 1;
		return Math.max(1, top, (wrong ?? 0) - MAX_LINES_ABOVE_WRONG);
	}
	return calls.at(-1)?.lines?.[0]?.line ?? 0;
}
