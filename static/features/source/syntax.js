// Splits source text into lines, and marks the comments, strings and keywords of Go, Python and
// JavaScript. It does not parse, so unusual code can get a wrong colour, but its text never changes.

import { html } from "../../text/html.js";

const MAX_COLOURED_CHARACTERS = 500_000; // in a file
const MAX_LINE_CHARACTERS = 1000;

const QUOTED = String.raw`"(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?`;
const SLASHES = String.raw`//.*|/\*[^]*?(?:\*/|$)`;
const BACKTICKS = "`[^`]*`?";

/** @param {string} comment @param {string} string @param {string} keywords */
const tokens = (comment, string, keywords) => new RegExp(
	`(?<comment>${comment})|(?<string>${string})|\\b(?<keyword>${keywords.replaceAll(" ", "|")})\\b`, "g");

/** @type {[RegExp, RegExp][]} the pattern of a language's file names, and that of its tokens */
const LANGUAGES = [
	[/\.go$/i, tokens(SLASHES, `${QUOTED}|${BACKTICKS}`, "break case chan const continue default defer else false for "
		+ "func go goto if import interface map nil package range return select struct switch true type var")],
	[/\.py$/i, tokens("#.*", `"""[^]*?(?:"""|$)|'''[^]*?(?:'''|$)|${QUOTED}`, "False None True and as assert async "
		+ "await break class continue def del elif else except finally for from global if import in is lambda nonlocal "
		+ "not or pass raise return try while with yield")],
	[/\.[cm]?[jt]s$/i, tokens(SLASHES, `${QUOTED}|${BACKTICKS}`, "async await break case catch class const continue "
		+ "default delete do else export extends false finally for function if import in let new null of return switch "
		+ "this throw true try typeof undefined var while yield")],
];

/**
 * normalized returns a file's text with "\n" as its only line ending.
 * @param {string} file @param {string} text
 */
const normalized = (file, text) => text
	.replace(/\.go$/i.test(file) ? /\r\n/g : /\r\n?/g, "\n") // Go does not end a line at a lone CR
	.replace(/\n$/, "");

/** @param {string} text */
const shortened = text => (text.length > MAX_LINE_CHARACTERS ? text.slice(0, MAX_LINE_CHARACTERS) + "…" : text);

/**
 * lineText returns one line of a file without its indentation.
 * @param {string} file @param {string} text @param {number} number from 1
 */
export const lineText = (file, text, number) =>
	shortened(normalized(file, text).split("\n", number)[number - 1]?.trim() ?? "");

/**
 * colouredLines returns the escaped markup of each line of a file. A very long line has no colours,
 * and is shortened unless `whole` is set.
 * @param {string} file @param {string} source
 */
export function colouredLines(file, source, { whole = false } = {}) {
	const text = normalized(file, source);
	/** @type {unknown[][]} */
	const lines = [[]];
	/** @param {string} part @param {string} [kind] */
	const add = (part, kind) => part.split("\n").forEach((piece, i) => {
		if (i > 0) lines.push([]);
		if (piece) lines[lines.length - 1].push(kind ? html`<span class="${kind}">${piece}</span>` : piece);
	});
	const pattern = LANGUAGES.find(([name]) => name.test(file))?.[1];
	let end = 0;
	for (const match of pattern && text.length <= MAX_COLOURED_CHARACTERS ? text.matchAll(pattern) : []) {
		add(text.slice(end, match.index));
		add(match[0], Object.entries(match.groups ?? {}).find(([, found]) => found !== undefined)?.[0]);
		end = match.index + match[0].length;
	}
	add(text.slice(end));

	return text.split("\n").map((line, i) => {
		if (line.length <= MAX_LINE_CHARACTERS) return html`${lines[i]}`;
		return html`${whole ? line : shortened(line)}`;
	});
}
