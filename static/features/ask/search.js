// Ranks the entries of ask/index.json for a query, with BM25 over weighted fields. No word is
// required. internal/learn/answers/pages/index.go describes the entries.

import { boardLink, hasLogs, isOnlyLogs } from "./pasted-logs.js";
import { isPost, mentionsCluster, passagesOf, usesRaftJargon, withoutStrayNumbers } from "./post.js";
import { isHan, isOneTypo, isStopWord, pairsOf, stem, Synonyms, wordsOf } from "./words.js";

/**
 * @typedef {{kind: string, link: string, title: string[], summary: string[], rest?: string[],
 *   names?: string, keywords?: string, details?: string}} Entry
 * @typedef {{kind: string, link: string, title: string, summary: string, rest: string}} Result
 * @typedef {Map<string, number>} Tokens the weight of each token of a text
 * @typedef {{results: Result[], isStrong?: boolean, closest?: Result[]}} Findings isStrong means that the first
 *   result clearly has the subject of a short query; closest is set for a post, and has its board and best answers
 * @typedef {{id: number, score: number, inQuery: number, isNamed: boolean}} Match inQuery is the share of the title that
 *   the query has; isNamed means that the query is exactly the entry's question or one of its names
 */

/**
 * @typedef {object} Query
 * @property {string[]} words
 * @property {Tokens} tokens
 * @property {(token: string) => number} emphasis how much a token counts; 1 for each token of a short question
 * @property {boolean} isPost whether the text is more than a short query
 */

export const MAX_QUERY_LENGTH = 100_000;
const MAX_RESULTS = 10, POST_ANSWERS = 3;

const FIELD_WEIGHTS = { title: 3, names: 2.5, keywords: 1.5, summary: 1, rest: 0.7, details: 0.3 };
/** @type {Record<string, number>} */
const KIND_WEIGHTS = { answer: 1, term: 0.62, chapter: 0.7, lesson: 0.7, setting: 0.6, exhibit: 0.6 };
/** k1 and b of BM25. A post shares some words with every answer, so the field and the answer's length matter more. */
const BM25 = { question: { saturation: 1.5, lengthPenalty: 0.3 }, post: { saturation: 2.5, lengthPenalty: 0.5 } };

// The weights of tokens that are weaker evidence than a word.
const WORD_PAIR = 0.35, HAN_PAIR = 0.5;

/** An entry whose title is all in the query gains this share of its score. */
const TITLE_BONUS = 0.35;
/** An entry gains this share of its score if the query is exactly its question or one of its names. */
const NAME_BONUS = 0.5;
/** A query without any of Raft's terms has no results, unless an entry matches this fraction of the query's weight. */
const MIN_COVERAGE = 0.25;
/** A query is off topic if the index lacks more than this share of its words. */
const MAX_UNKNOWN = 0.4;
/** Results with less than this share of the best score are left out. */
const MIN_RELATIVE_SCORE = 0.3;

/** The best match of a short question is strong if it has this share of the question, and is not tied with another answer. */
const STRONG_COVERAGE = 0.8, MIN_LEAD = 1.04;
/** Otherwise, a strong match needs STRONG_LEAD times the next answer's score, and at least STRONG_SCORE (several rare words). */
const STRONG_LEAD = 1.35, STRONG_SCORE = 6.5;
/**
 * With STRONG_LEAD, a lower score is enough if the match covers FAIR_COVERAGE of a short question, or a
 * query about Raft covers FAIR_TITLE_SHARE of the match's title.
 */
const FAIR_COVERAGE = 0.6, FAIR_TITLE_SHARE = 0.5;

/** Every question is about these, so they count only if a query has nothing else. */
const BACKGROUND = new Set(["raft", "distributed", "consensus", "algorithm", "protocol"].map(stem));
/** In a post, these usually name the author's software and not the subject. */
const SYSTEMS = new Set(["etcd", "sofajraft", "dledger", "rocketmq", "tikv", "kubernetes", "java", "library",
	"implementation", "implement", "paper"].map(stem));
const SYSTEM_EMPHASIS = 0.4;

const BOARD = { kind: "board", title: "Analyse these logs", summary: "Can they occur? Who can win? What is safe?", rest: "" };

/** Search holds the inverted index. */
export class Search {
	#entries;
	#languages;
	#synonyms;
	/** @type {Map<string, Map<number, number>>} for each token, its weight in each entry */
	#postings = new Map();
	/** @type {Map<string, number>} how often each word occurs, to correct typos */
	#vocabulary = new Map();
	/** @type {number[]} the number of tokens of each entry, relative to the average of its kind */
	#lengths;
	/** @type {Tokens[][]} for each entry, its title in each language */
	#titles = [];
	/** @type {string[][]} for each entry, its names without spaces */
	#names = [];
	/** @type {Set<string | undefined>} the tokens of Raft's terms, which show that a query is on topic */
	#terms = new Set();

	/** @param {{languages: string[], entries: Entry[], synonyms: string[][]}} index */
	constructor({ languages, entries, synonyms }) {
		this.#entries = entries;
		this.#languages = languages;
		this.#synonyms = new Synonyms(synonyms);
		const counts = entries.map(() => 0);
		entries.forEach((entry, id) => {
			if (entry.kind === "term") this.#terms.add(this.#synonyms.of(wordsOf(entry.title[0]).join("")));
			for (const [field, weight] of Object.entries(FIELD_WEIGHTS)) {
				const words = wordsOf([entry[/** @type {keyof Entry} */ (field)] ?? ""].flat().join(" "));
				for (const word of words) this.#vocabulary.set(word, (this.#vocabulary.get(word) ?? 0) + 1);
				for (const token of this.#tokensOf(words).keys()) {
					const posting = this.#postings.get(token) ?? new Map();
					this.#postings.set(token, posting.set(id, (posting.get(id) ?? 0) + weight));
					counts[id]++;
				}
			}
		});
		this.#lengths = entries.map(({ kind }, id) => {
			const peers = counts.filter((_, other) => entries[other].kind === kind);
			return counts[id] * peers.length / peers.reduce((sum, count) => sum + count);
		});
	}

	/**
	 * find returns the best results first, or none if nothing fits. The board is first if the text has logs.
	 * @param {string} typed @param {string} language of the results @returns {Findings}
	 */
	find(typed, language) {
		if (typed.length > MAX_QUERY_LENGTH) return { results: [] };
		const text = typed.replace(/\r\n?/g, "\n");
		const board = hasLogs(text) ? [{ ...BOARD, link: boardLink(text) }] : [];
		if (isOnlyLogs(text)) return { results: board, closest: board };

		const query = this.#queryOf(text.trim()), all = this.#rank(query);
		const ranked = all.slice(0, MAX_RESULTS).filter(({ score }) => score >= MIN_RELATIVE_SCORE * all[0].score);
		const isAboutRaft = board.length > 0 || usesRaftJargon(text);
		if (ranked.length === 0 || (!isAboutRaft && this.#isOffTopic(query, ranked))) return { results: board, closest: board };

		const column = Math.max(0, this.#languages.indexOf(language));
		const resultOf = (/** @type {Match} */ { id }) => {
			const { kind, link, title, summary, rest } = this.#entries[id];
			return { kind, link, title: title[column], summary: summary[column], rest: rest?.[column] ?? "" };
		};
		const results = [...board, ...ranked.map(resultOf)].slice(0, MAX_RESULTS);
		const isOwnQuestion = ranked[0].isNamed && board.length === 0; // an answer's own question may have two sentences, but is not a post
		if (!query.isPost || isOwnQuestion) return { results, isStrong: this.#isStrong(query, ranked, isAboutRaft) };
		const answers = all.map(resultOf).filter(({ kind }) => kind === "answer");
		return { results, closest: [...board, ...answers.slice(0, POST_ANSWERS)] };
	}

	/** @param {string} text @returns {Query} */
	#queryOf(text) {
		const passages = passagesOf(text).map(passage => ({ words: wordsOf(passage.text), weight: passage.weight }));
		const post = isPost(text);
		if (passages.length === 1) passages[0].words = this.#corrected(passages[0].words);
		/** @type {Tokens} */
		const tokens = new Map();
		const mentions = new Map();
		for (const passage of passages) {
			for (const [token, weight] of this.#tokensOf(passage.words)) {
				tokens.set(token, weight);
				mentions.set(token, (mentions.get(token) ?? 0) + passage.weight);
			}
		}
		const emphasis = (/** @type {string} */ token) => {
			const sum = mentions.get(token) ?? 0; // repetition at most doubles the weight of a word of the title
			return 2 * sum / (sum + 1) * (post && SYSTEMS.has(token) ? SYSTEM_EMPHASIS : 1);
		};
		const specific = new Map([...tokens].filter(([token]) => !token.split(" ").some(part => BACKGROUND.has(part))));
		return { words: passages.flatMap(({ words }) => words), tokens: specific.size > 0 ? specific : tokens, emphasis, isPost: post };
	}

	/**
	 * isStrong reports whether the best match clearly has the subject of a short query.
	 * @param {Query} query @param {Match[]} ranked @param {boolean} isAboutRaft
	 */
	#isStrong(query, [best, ...others], isAboutRaft) {
		const rival = others.find(({ id }) => this.#entries[id].kind === "answer");
		const lead = rival ? best.score / rival.score : Infinity;
		const share = this.#shareOf(query, best.id);
		const hasSubject = isAboutRaft && (best.score >= STRONG_SCORE || best.inQuery >= FAIR_TITLE_SHARE);
		if (lead < STRONG_LEAD) {
			// Every answer that has the only word of a query covers all of that query.
			const isSpecific = query.tokens.size > 1 || best.isNamed || best.inQuery >= STRONG_COVERAGE;
			return isSpecific && lead >= MIN_LEAD && share >= STRONG_COVERAGE;
		}
		return share >= FAIR_COVERAGE || hasSubject;
	}

	/** @param {string[]} words @returns {Tokens} */
	#tokensOf(words) {
		/** @type {Tokens} */
		const tokens = new Map();
		let previous = "";
		const add = (/** @type {string} */ token) => {
			if (previous) tokens.set(`${previous} ${token}`, WORD_PAIR);
			tokens.set(token, 1);
			previous = token;
		};
		words.forEach((word, i) => {
			const name = this.#synonyms.startingAt(words, i);
			if (name) tokens.set(name, 1);
			if (isHan(word)) {
				for (const pair of pairsOf(word)) if (!this.#synonyms.of(pair)) tokens.set(pair, HAN_PAIR);
				this.#synonyms.within(word).forEach(add);
			} else if (!isStopWord(word)) {
				add(this.#synonyms.of(word) ?? stem(word));
			}
		});
		return tokens;
	}

	/** @param {string} word */
	#isUnknown(word) {
		return /^[a-z]/.test(word) && !isStopWord(word) && !this.#postings.has(this.#synonyms.of(word) ?? stem(word));
	}

	/**
	 * isOffTopic reports whether too many of a query's words are unknown, or no entry has enough of them.
	 * @param {Query} query @param {Match[]} ranked
	 */
	#isOffTopic(query, ranked) {
		const hasTerm = [...query.tokens.keys()].some(token => this.#terms.has(token));
		if (hasTerm && !query.isPost) return false;
		if (query.isPost && !mentionsCluster(query.words.join(" "))) return this.#shareOf(query, ranked[0].id) < STRONG_COVERAGE;
		const words = query.words.filter(word => !isStopWord(word));
		if (words.filter(word => this.#isUnknown(word)).length > MAX_UNKNOWN * words.length) return true;
		return !hasTerm && !ranked.some(({ id }) => this.#shareOf(query, id) >= MIN_COVERAGE);
	}

	/**
	 * corrected replaces each unknown word by the most frequent word that has the same first letter and is
	 * one typo away. The last word may also be unfinished.
	 * @param {string[]} words
	 */
	#corrected(words) {
		const MIN_LENGTH = 4;
		return words.map((word, i) => {
			if (word.length < MIN_LENGTH || !this.#isUnknown(word)) return word;
			let best = word;
			for (const [known, count] of this.#vocabulary) {
				const isMistyped = known[0] === word[0] && isOneTypo(word, known);
				const isUnfinished = i === words.length - 1 && known.startsWith(word);
				const fits = isMistyped || isUnfinished;
				if (fits && !isStopWord(known) && count > (this.#vocabulary.get(best) ?? 0)) best = known;
			}
			return best;
		});
	}

	/** rarity is the inverse document frequency. An unknown token counts as the rarest. @param {string} token */
	#rarity(token) { return Math.log(1 + this.#entries.length / ((this.#postings.get(token)?.size ?? 1) + 0.5)); }

	/**
	 * coverage returns the share of a text's words that another text has, weighted by their rarity.
	 * @param {Tokens} tokens @param {(token: string) => number} presence in the other text, from 0 to 1
	 * @param {(token: string) => number} emphasis
	 */
	#coverage(tokens, presence, emphasis = () => 1) {
		let present = 0, total = 0;
		for (const [token, weight] of tokens) {
			if (weight === WORD_PAIR) continue;
			// Many pairs of characters only span the gap between two words.
			const share = weight * this.#rarity(token) * (weight === HAN_PAIR && !this.#postings.has(token) ? HAN_PAIR : 1);
			total += share * emphasis(token);
			present += share * emphasis(token) * presence(token);
		}
		return total && present / total;
	}

	/** shareOf returns how much of a query an entry has. @param {Query} query @param {number} id */
	#shareOf({ tokens, emphasis }, id) {
		return this.#coverage(tokens, token => (this.#postings.get(token)?.has(id) ? 1 : 0), emphasis);
	}

	/** rank returns the matching entries, best first. @param {Query} query @returns {Match[]} */
	#rank({ words, tokens, emphasis, isPost: post }) {
		const { saturation, lengthPenalty } = post ? BM25.post : BM25.question;
		const phrase = words.join("");
		const presence = (/** @type {string} */ token) => (tokens.has(token) ? Math.min(1, emphasis(token)) : 0);
		/** @type {Map<number, number>} */
		const scores = new Map();
		for (const [token, weight] of tokens) {
			for (const [id, frequency] of this.#postings.get(token) ?? []) {
				const damping = saturation * (1 + lengthPenalty * (this.#lengths[id] - 1));
				scores.set(id, (scores.get(id) ?? 0) + weight * emphasis(token) * this.#rarity(token) * frequency / (frequency + damping));
			}
		}
		return [...scores].map(([id, score]) => {
			const entry = this.#entries[id];
			this.#titles[id] ??= entry.title.map(title => this.#tokensOf(wordsOf(title)));
			const inQuery = Math.max(...this.#titles[id].map(title => this.#coverage(title, presence)));

			this.#names[id] ??= [...entry.kind === "answer" ? entry.title : [], ...(entry.names ?? "").split(/[,、]/)]
				.map(name => wordsOf(withoutStrayNumbers(name)).join(""));
			const isNamed = this.#names[id].includes(phrase);

			const bonus = TITLE_BONUS * inQuery + (isNamed ? NAME_BONUS : 0);
			return { id, inQuery, isNamed, score: score * KIND_WEIGHTS[entry.kind] * (1 + bonus) };
		}).sort((a, b) => b.score - a.score || a.id - b.id);
	}
}
