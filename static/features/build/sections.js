// Replaces the levels' sections in a file, and repeats an edit of one file in another.

import { sectionsOf } from "../editor/lines.js";

/** @typedef {import("./levels.js").Level} Level */
/** @typedef {{key: number | string, text: string}} Part the key of a section is its level's number */

/**
 * partsOf splits a file into the given code, the sections and the rest.
 * @param {string} file @returns {Part[]}
 */
function partsOf(file) {
	const lines = file.split(/(?<=\n)/), sections = sectionsOf(file);
	const end = sections.at(-1)?.last ?? lines.findLastIndex(line => line.startsWith("}"));
	return [{ key: "given", text: lines.slice(0, sections[0] ? sections[0].first - 1 : end).join("") },
		...sections.map(({ level, first, last }) => ({ key: level, text: lines.slice(first - 1, last).join("") })),
		{ key: "end", text: lines.slice(end).join("") }];
}

/** @param {Part[]} parts */
const fileOf = parts => parts.map(part => part.text).join("");

/** Blank lines after a part depend on what follows it, so they are neither compared nor replaced.
 * @param {string} a @param {string} b */
const same = (a, b) => a.trimEnd() === b.trimEnd();

/** @param {Part} part @param {string} text */
function replaceText(part, text) {
	part.text = text.trimEnd() + (part.text.slice(part.text.trimEnd().length) || "\n");
}

/** sectionOf returns the text of a level's section, if there is one. @param {string} file @param {number} level */
export const sectionOf = (file, level) => partsOf(file).find(part => part.key === level)?.text;

/** hasSection reports whether a level's section has a text. @param {string} file @param {number} level @param {string} text */
export const hasSection = (file, level, text) => same(sectionOf(file, level) ?? "", text);

/** isUntouched reports whether a level's section is still that of its starter. @param {string} file @param {Level} level */
export const isUntouched = (file, { number, starter }) => number > 0 && hasSection(file, number, sectionOf(starter, number) ?? "");

/**
 * withoutInstructions removes our "Write here" comments from the sections that the visitor has edited.
 * A comment line that the visitor has added or changed stays.
 * @param {string} file @param {Level[]} levels
 */
export function withoutInstructions(file, levels) {
	return fileOf(partsOf(file).map(({ key, text }) => {
		const level = levels.find(({ number }) => number === key), stub = level && sectionOf(level.starter, level.number);
		if (!stub || same(stub, text)) return { key, text };
		const ours = (stub.match(/\/\/ Write .*(\n *\/\/.*)*/g) ?? []).flatMap(comment => comment.split(/\n */));
		return { key, text: text.split("\n").filter(line => !ours.includes(line.trim())).join("\n") };
	}));
}

/**
 * withSection returns a file in which a level's section is replaced, or null if it has no such section.
 * @param {string} file @param {number} level @param {string} text
 */
export function withSection(file, level, text) {
	const parts = partsOf(file), part = parts.find(({ key }) => key === level);
	if (!part) return null;
	replaceText(part, text);
	return fileOf(parts);
}

/**
 * withAddition returns a file with a level's section before the closing brace of its class. It returns
 * the file unchanged if the section exists, and null if there is no such brace.
 * @param {string} file @param {number} level @param {string} text
 */
export function withAddition(file, level, text) {
	const parts = partsOf(file), end = parts[parts.length - 1].text;
	if (parts.some(({ key }) => key === level)) return file;
	return end.startsWith("}") ? `${fileOf(parts.slice(0, -1)).trimEnd()}\n\n${text}${end}` : null;
}

/**
 * withEdit repeats the edit from `before` to `after` in another file. It returns null if that file has
 * its own version of an edited part, or if the edit has added or removed a section.
 * @param {string} file @param {string} before @param {string} after
 */
export function withEdit(file, before, after) {
	if (file === before) return after;
	const [parts, oldParts, newParts] = [file, before, after].map(partsOf);
	if (oldParts.map(part => part.key).join() !== newParts.map(part => part.key).join()) return null;
	for (const [i, { key, text }] of newParts.entries()) {
		if (same(text, oldParts[i].text)) continue;
		const matches = parts.filter(part => part.key === key);
		if (matches.length !== 1 || ![text, oldParts[i].text].some(known => same(matches[0].text, known))) return null;
		replaceText(matches[0], text);
	}
	return fileOf(parts);
}
