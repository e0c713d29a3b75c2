// Sentences in another language, by the rows of texts: a row's English may have numbered holes
// for names, numbers, and parts that have rows of their own. Keys and values arrive as characters
// of the private use area; see text/opaque.js.

const MOST = 5000; // texts that are remembered; beyond it all are forgotten
const SOUGHT = 24; // parts of English that stand for a word that is looked for
const ARGUMENTS = /\bhttps?:\/\/\S+|--member \S+|`[^`]*`/g; // of a command, and quoted code
const FIRST_LETTER = /^(?!raftarium\b|\w+:\/\/)./u; // except that of a command or a URL
const UNITS = /\b(?:ms|us|KB|MB|ppm)\b/g;
// Chinese has no spaces beside its own signs, nor between two characters.
const HAN_SPACE = /(?<=[，。；：！？、（）]) +| +(?=[，。；：！？、（）])|(?<=\p{sc=Han}) +(?=\p{sc=Han})/gu;
// A line that a user's program has printed stays exactly as it is (trace.Printed).
const PRINTED = /^( ?(?:[Sn]\d+ )?)prints: (.*)$/s;
const HOLES = /\{(\d)\}/;
// Numbers of two parts have a unit behind them; sections of the paper have none.
const HALF = "0.5"; // its row says how a language writes them
const POINT = /(?<=\d)\.(?=\d+ (?:s|ms|us|KB|MB|%)(?![\p{L}\d]))/gu;
const COMMA = /(?<=\d),(?=\d+ (?:s|ms|us|KB|MB|%)(?![\p{L}\d]))/gu;

/** withoutHanSpaces removes the spaces that Chinese does not have. */
export const withoutHanSpaces = text => text.replace(HAN_SPACE, "");

/**
 * rowsOf reads a file of texts: [English, text] for each row that a language has, and one more for
 * each earlier English wording of it.
 */
export function rowsOf(file, code) {
	const rows = [];
	let english = [];
	for (const line of file.split(/\r?\n/)) {
		const [, of, text] = /^\s+([\w-]+): (.*)$/.exec(line) ?? [];
		if (of === "en") english = [text];
		else if (of === "was") english.push(text);
		else if (of === code) rows.push(...english.map(wording => [wording, text]));
	}
	return rows;
}

/** Phrases finds the text for an English one. Which one it is does not depend on the rows' order. */
export class Phrases {
	#whole = new Map();
	#patterns = [];
	#known = new Map();
	#comma = false; // 0,5 s

	/** What has no row, as small as it is known. */
	missing = new Set();

	constructor(rows) {
		for (const [english, text] of rows) {
			if (HOLES.test(english)) this.#patterns.push(pattern(english, text));
			else this.#whole.set(english, text);
		}
		this.#comma = this.#whole.get(HALF)?.[1] === ",";
		this.#patterns.sort((a, b) => b.weight - a.weight || (a.english < b.english ? -1 : 1));
	}

	/** say gives a text in the language; what has no row stays as it is. */
	say(english) {
		if (typeof english !== "string") return english;
		const [, server, line] = PRINTED.exec(english) ?? [];
		if (line !== undefined) return `${server}${this.#find("prints:").text} ${line}`;
		if (!worded(english)) return this.#numbers(english);
		const { text, lost } = this.#find(english.replace(/[ \t\n]+/g, " "));
		for (const part of lost) if (this.missing.size < MOST) this.missing.add(part);
		return this.#numbers(text);
	}

	#numbers(text) {
		return this.#comma ? text.replace(POINT, ",") : text;
	}

	/** english gives what a text of the language was in English, as far as that is still known. */
	english(said) {
		const text = this.#comma ? said.replace(COMMA, ".") : said;
		return this.#known.get(text)?.english
			?? [...this.#whole].find(([, own]) => own === text)?.[0] ?? text;
	}

	/**
	 * sought is what a word of the language may be in English: the longest parts of the rows that
	 * have it, of short rows first.
	 */
	sought(word) {
		const low = word.toLowerCase();
		return [...this.#whole, ...this.#patterns.map(p => [p.key, p.text])]
			.filter(([key, text]) => key.trim().length > 2 && text.toLowerCase().includes(low))
			.sort(([, a], [, b]) => a.length - b.length).slice(0, SOUGHT).map(([key]) => key.trim());
	}

	// What was found is known as it is, too: texts of the page are sometimes said again.
	#find(english) {
		const known = this.#known.get(english);
		if (known) return known;
		const core = english.trim();
		const hit = this.#look(core);
		const text = withoutHanSpaces(english.replace(core, () => hit.text));
		if (this.#known.size > MOST) this.#known.clear();
		this.#known.set(text, { text, lost: [], english });
		this.#known.set(english, { text, lost: hit.lost, english });
		return this.#known.get(english);
	}

	// The best way leaves the fewest letters in English; of equal ones the weightiest is first. What
	// would be English for the most part stays so as a whole.
	#look(english) {
		if (!worded(english)) return { text: english, lost: [] };
		const whole = this.#whole.get(english);
		if (whole !== undefined) return { text: whole, lost: [] };
		let best = { text: english, lost: [english] };
		for (const way of this.#ways(english)) {
			if (size(way.lost) < size(best.lost)) best = way;
			if (best.lost.length === 0) break;
		}
		return size(best.lost) > english.length / 2 ? { text: english, lost: [english] } : best;
	}

	* #ways(english) {
		const sentences = english.split(/(?<=[.?!]) (?=[A-Z\d“\ue000-\uf8ff]|n\d|\([a-z]\) )/);
		let k = sentences.length - 1; // as many as have a row together go first
		while (k > 1 && !this.#whole.has(sentences.slice(0, k).join(" "))) k--;
		if (k > 0) {
			yield this.#joined([sentences.slice(0, k).join(" "), sentences.slice(k).join(" ")],
				parts => parts.join(" "));
		}
		for (const p of this.#patterns) {
			if (!english.includes(p.key)) continue;
			for (const place of [fromLeft, fromRight]) {
				const holes = place(p.parts, english);
				if (holes && fits(p, holes)) yield this.#joined(holes, parts => filled(p, parts));
			}
		}
		const low = english[0].toLowerCase() + english.slice(1);
		if (low !== english) yield this.#joined([low], ([text]) => text.replace(FIRST_LETTER, c => c.toUpperCase()));
	}

	#joined(parts, join) {
		const found = parts.map(part => this.#find(part));
		return { text: join(found.map(f => f.text)), lost: found.flatMap(f => f.lost) };
	}
}

// Names, numbers, keys of one letter, units and arguments of commands need no translation.
const worded = text => /[a-z]{2}/i.test(text.replace(ARGUMENTS, "").replace(UNITS, ""));

const size = lost => lost.reduce((sum, text) => sum + text.length, 0);

// What stands between commas belongs together, so they weigh as much as some words.
const weight = literal => literal.length + 10 * literal.replace(/[^.,:;]/g, "").length
	+ (literal.endsWith(")") ? 100 : 0);

function pattern(english, text) {
	const parts = english.split(/\{\d\}/);
	return { english, text, parts, numbers: english.match(/(?<=\{)\d(?=\})/g),
		weight: weight(parts.join("")), key: parts.reduce((a, b) => (b.length > a.length ? b : a)) };
}

const filled = ({ text, numbers }, holes) =>
	text.replace(/\{(\d)\}/g, (_, n) => holes[numbers.indexOf(n)]);

// What stands in the holes, each as short as it can be from the left; null where a part is missing.
function fromLeft(parts, english) {
	const holes = [];
	const end = english.length - parts.at(-1).length;
	let at = parts[0].length;
	if (at > end || !english.startsWith(parts[0]) || !english.endsWith(parts.at(-1))) return null;
	for (const part of parts.slice(1, -1)) {
		const next = english.indexOf(part, at);
		if (next < 0 || next + part.length > end) return null;
		holes.push(english.slice(at, next));
		at = next + part.length;
	}
	return [...holes, english.slice(at, end)];
}

// The same from the right: "S2's answer to an append" to S1, and not "S2's answer" to it.
const turned = text => [...text].reverse().join("");
const fromRight = (parts, english) =>
	fromLeft(parts.map(turned).reverse(), turned(english))?.map(turned).reverse();

// Colons divide a sentence, semicolons more, and what stands in brackets at its end is about all of
// it, as is the section behind it. A hole goes over a sign only behind a colon or a middle dot,
// within quotation marks, before a full stop, or up to one that divides more.
const DIVIDERS = [": ", "; ", " (", " §", " thesis §"];

// A hole that stands twice is the same both times. The last hole does not take the sentence's full stop
// if the translation would then have it in the middle.
function fits({ parts, numbers, text }, holes) {
	if (parts.at(-1) === "" && holes.at(-1).endsWith(".") && !text.endsWith(`{${numbers.at(-1)}}`)) return false;
	return holes.every((hole, i) => {
		const own = Math.max(0, DIVIDERS.findIndex(d => parts[i + 1].startsWith(d)));
		const free = /(: |“|^ · )$/.test(parts[i]) || parts[i + 1] === "." || /^`[^`]*`$/.test(hole);
		return hole === holes[numbers.indexOf(numbers[i])]
			&& (free || !DIVIDERS.slice(own, 2).some(d => hole.includes(d)));
	});
}
