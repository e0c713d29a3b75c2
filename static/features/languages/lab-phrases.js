// Translates the lab's texts by the rows in texts/lab.
//
// The lab composes its sentences from phrases, and they contain names and messages of the user's
// program, which must stay as they are. The placeholders in the English of these rows therefore
// have types. A translation refers to them by position, as {1}, {2} and so on.
//
//   {server}   S1 or n1
//   {number}   an integer
//   {phrase}   text that has a row of its own
//   {name}     the name of a variable or field
//   {place}    a file and a line, such as raft.go:12
//   {code}     any text of the program
//   {message}  an error message, which is translated if it has a row
//
// A row holds one sentence without its full stop, or a part of one.

import { withoutHanSpaces } from "./phrases.js";

/** @type {Record<string, RegExp>} the placeholders whose text is copied */
const COPIED = { server: /^[Sn]\d+$/, number: /^-?\d+$/, name: /^\S+$/, place: /^\S+:\d+$/, code: /^/ };

const PLACEHOLDER = /\{(server|number|phrase|name|place|code|message)\}/;
const SENTENCE_END = /(?<=\.) (?=[A-Z\d(]|n\d)/;
const MAX_LENGTH = 1000; // of a text that is matched; a longer one is mostly the program's output
const MAX_CACHED = 5000;

/**
 * specificity orders the rows that match the same text: more literal text comes first, and then
 * stricter placeholders.
 * @param {string[]} parts literal text at even indexes, and placeholders at odd ones
 */
const specificity = parts => parts.reduce((sum, part, i) =>
	sum + (i % 2 === 0 ? part.length : { server: 1, number: 1, code: -1 }[part] ?? 0), 0);

export class LabPhrases {
	#rows;
	#fallback;
	/** @type {Map<string, string | null>} */ #cache = new Map();

	/**
	 * @param {string[][]} rows the English and the translation of each row
	 * @param {(text: string) => string} fallback translates by the page's other rows
	 */
	constructor(rows, fallback) {
		this.#rows = rows.map(([english, text]) => ({ parts: english.split(PLACEHOLDER), text }))
			.sort((a, b) => specificity(b.parts) - specificity(a.parts));
		this.#fallback = fallback;
	}

	/** say translates one or more sentences, or a phrase. @param {string} english @returns {string} */
	say(english) {
		if (this.#cache.size > MAX_CACHED) this.#cache.clear();
		const whole = this.#phrase(english);
		if (whole !== null) return withoutHanSpaces(whole);
		// A row of the fallback can hold several sentences, so it receives them together.
		/** @type {{text: string, translated: boolean}[]} */
		const pieces = [];
		for (const sentence of english.split(SENTENCE_END)) {
			const text = this.#phrase(sentence), last = pieces.at(-1);
			if (text === null && last && !last.translated) last.text += " " + sentence;
			else pieces.push({ text: text ?? sentence, translated: text !== null });
		}
		return withoutHanSpaces(pieces.map(p => (p.translated ? p.text : this.#fallback(p.text))).join(" "));
	}

	/** phrase returns null unless all of the text can be translated. @param {string} english @returns {string | null} */
	#phrase(english) {
		if (english === "" || english.length > MAX_LENGTH) return null;
		let text = this.#cache.get(english);
		if (text === undefined) {
			const lower = english[0].toLowerCase() + english.slice(1);
			text = this.#match(english)
				?? (lower === english ? null : this.#match(lower)?.replace(/^\p{Ll}(?!\d)/u, c => c.toUpperCase()) ?? null);
			this.#cache.set(english, text);
		}
		return text;
	}

	/** @param {string} english */
	#match(english) {
		for (const { parts, text } of this.#rows) {
			const values = english.endsWith(parts[parts.length - 1]) && this.#values(parts, english);
			if (values) return text.replace(/\{(\d)\}/g, (_, n) => values[n - 1]);
		}
		return null;
	}

	/**
	 * values returns the translated text of each placeholder, or null if the parts do not match.
	 * @param {string[]} parts @param {string} english
	 * @returns {string[] | null}
	 */
	#values([literal, type, ...rest], english) {
		if (type === undefined) return english === literal ? [] : null;
		if (!english.startsWith(literal)) return null;
		const first = rest.length === 1 ? english.length - rest[0].length : english.indexOf(rest[0], literal.length + 1);
		for (let end = first; end > literal.length; end = rest[0] ? english.indexOf(rest[0], end + 1) : -1) {
			const value = this.#value(type, english.slice(literal.length, end));
			const later = value !== null && this.#values(rest, english.slice(end));
			if (later) return [value, ...later];
		}
		return null;
	}

	/** @param {string} type @param {string} english */
	#value(type, english) {
		if (type === "phrase") return english.endsWith(".") ? null : this.#phrase(english);
		if (type === "message") return this.say(english);
		return COPIED[type].test(english) ? english : null;
	}
}
