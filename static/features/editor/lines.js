// Finds the levels' sections in the visitor's file, and follows lines through edits.

const HEADING = /^\s*\/\/\s*level\s+(\d+)\s*:/i;

/** @typedef {{level: number, first: number, last: number}} Section lines count from 1 */

/** normalized returns a text as the editor holds it: with "\n" between lines. @param {string} text */
export const normalized = text => text.replace(/\r\n?/g, "\n");

/**
 * sectionsOf returns the sections of a file in order. A section starts with a comment such as
 * "// Level 3: Grant votes", and ends before the next one, or before the class's closing brace.
 * @param {string} text @returns {Section[]}
 */
export function sectionsOf(text) {
	const lines = text.split("\n");
	const starts = lines.flatMap((line, i) => (HEADING.test(line) ? [i] : []));
	const brace = lines.findIndex((line, i) => i > (starts.at(-1) ?? 0) && line.startsWith("}"));
	return starts.map((start, i) => ({
		level: Number(HEADING.exec(lines[start])?.[1]),
		first: start + 1,
		last: starts[i + 1] ?? (brace < 0 ? lines.length : brace),
	}));
}

/**
 * commonEnds returns how many elements two sequences share at their start and at their end. The two
 * parts do not overlap.
 * @param {ArrayLike<unknown>} a @param {ArrayLike<unknown>} b
 */
export function commonEnds(a, b) {
	const shorter = Math.min(a.length, b.length);
	let head = 0, tail = 0;
	while (head < shorter && a[head] === b[head]) head++;
	while (head + tail < shorter && a[a.length - 1 - tail] === b[b.length - 1 - tail]) tail++;
	return { head, tail };
}

/**
 * lineMap returns a function that maps a line's number in an earlier text to its number in the
 * current one. It returns 0 for the lines from the first change to the last.
 * @param {string} earlier @param {string} current @returns {(line: number) => number}
 */
export function lineMap(earlier, current) {
	const [before, after] = [normalized(earlier).split("\n"), current.split("\n")];
	const { head, tail } = commonEnds(before, after);
	return line => {
		if (line < 1 || line > before.length) return 0;
		if (line <= head) return line;
		return line > before.length - tail ? line + after.length - before.length : 0;
	};
}

/** INDENT is one step of indentation. */
export const INDENT = "  ";

/** startOfLine returns the start of the line that contains a position. @param {string} text @param {number} at */
export const startOfLine = (text, at) => text.slice(0, at).lastIndexOf("\n") + 1;

/** indentAfter returns the indentation of the line that follows another. @param {string} line */
export const indentAfter = line => /^\s*/.exec(line)?.[0] + (/[{[(]\s*$/.test(line) ? INDENT : "");

/**
 * missingIndent returns the indentation to insert before a character that starts a word on an empty
 * line. For any other input it returns "".
 * @param {string} text @param {number} at @param {string} typed
 */
export function missingIndent(text, at, typed) {
	if (!/^[\w$]$/.test(typed) || text[at - 1] !== "\n" || text[at] !== "\n") return "";
	const above = text.slice(0, at).trimEnd();
	return indentAfter(above.slice(startOfLine(above, above.length)));
}
