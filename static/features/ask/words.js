// Turns English, German and Chinese text into the tokens that the search compares.

const STOP_WORDS = new Set(`a about after again all also am an and any are as at be because been being but by can could
	did do does doesn doing don during each else for from get gets had happen happens has have having how i if in into is isn
	it its just me mean means might much must my need needs no not of on or other our really s should so some still such t
	than that the their them then there these they this those to use used using very was way we were what when where whether
	which while who why will with work works would you your
	actual actually among anyone basically best case cases circumstances consider describe ever every exactly except give idea
	important kind please possible question scenario shouldn situation someone something sure thing under want well wouldn
	according advance anything appreciated behavior behaviour confused couldn didn e etc everyone expect expected following hello help
	here hey hi however issue let like ll looks m maybe now say says see seem seems suppose thank thanks tried trying ve wondering yes
	alle bin bitte da danke dann diese dieser dieses doch er frage funktioniert habe haben hallo jetzt mein meine mir noch nun schon
	sein seine sie soll um uns unser unsere verstehe vom weil wieso wir wurde zusammen
	aber als auch auf aus bei das dass dem den der des ein eine einem einen einer eines es fur gibt hat ich im ist kann man mit
	muss nach nicht oder passiert sich sind und von warum welche wenn wer werden wie wird wozu zu zum zur`.split(/\s+/));

/** Chinese function words. They separate the characters around them. */
const HAN_STOP_WORDS = /为什么|是什么|怎么样|怎么办|是不是|会不会|有没有|能不能|什么|怎么|怎样|如何|是否|为何|哪些|如果|可以|这个|那么|请问|一下|情况|问题|时候|协议|算法|一个|我们|假设|比如|但是|然后|现在|此时|这样|这种|这里|之后|进行|可能|应该|疑问|请教|谢谢|[我个的了吗呢吧啊是在和与或把被都就也会]/g;

/** In a text with one of these words, "die" is the German article. */
const GERMAN = /\b(?:der|das|den|eine?|und|ist|sind|nicht|wird|wenn|warum|wie)\b/i;

/** Longer suffixes come first. "ungen" and "ung" are German. */
const SUFFIX = /^(.{3,}?)(?:ability|ations?|ating|ated|ates?|able|ences?|ency|ungen|ung|ions?|ings?|ent|ie[sd]|ed|es|ly|e|y|s)$/;

/** @type {Map<string, string>} */
const stems = new Map();

/** stem returns the part that the forms of a word have in common. @param {string} word */
export function stem(word) {
	const result = stems.get(word) ?? word.replace(/(...)is(e|ation|able|ability|ing)/, "$1iz$2")
		.replace(/ss$/, "sse").replace(SUFFIX, "$1").replace(/(..)([a-z])\2$/, "$1$2");
	stems.set(word, result);
	return result;
}

/** isHan reports whether a word consists of Chinese characters. @param {string} word */
export const isHan = word => /^\p{sc=Han}/u.test(word);

/** isStopWord reports whether a word says nothing about the subject. @param {string} word */
export const isStopWord = word => STOP_WORDS.has(word);

/**
 * wordsOf splits a text into words in lower case, numbers, and runs of Chinese characters.
 * @param {string} text @returns {string[]}
 */
export function wordsOf(text) {
	const words = text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase().replaceAll("ß", "ss")
		.match(/\p{sc=Han}+|\d+(?:\.\d+)*|(?:(?!\p{sc=Han})\p{L})+/gu) ?? [];
	return GERMAN.test(text) ? words.filter(word => word !== "die") : words;
}

/** pairsOf returns the overlapping pairs of characters, because Chinese has no spaces. @param {string} run */
export const pairsOf = run => run.split(HAN_STOP_WORDS)
	.flatMap(part => [...part].slice(1).map((second, i) => part[i] + second));

/**
 * isOneTypo reports whether two words differ by one added, missing, wrong or swapped letter.
 * @param {string} a @param {string} b
 */
export function isOneTypo(a, b) {
	if (Math.abs(a.length - b.length) > 1) return false;
	let i = 0;
	while (i < a.length && a[i] === b[i]) i++;

	const hasWrongLetter = a.slice(i + 1) === b.slice(i + 1);
	const hasExtraLetter = a.slice(i + 1) === b.slice(i) || a.slice(i) === b.slice(i + 1);
	if (hasWrongLetter || hasExtraLetter) return true;

	const areSwapped = a[i] === b[i + 1] && a[i + 1] === b[i];
	return areSwapped && a.slice(i + 2) === b.slice(i + 2);
}

/** Synonyms replaces all names of one thing, in any language, by the same token. */
export class Synonyms {
	/** @type {Map<string, string>} by the stems of a name, joined without spaces */
	#tokens = new Map();
	/** @type {Set<string>} every beginning of a name */
	#prefixes = new Set();

	/** @param {string[][]} groups */
	constructor(groups) {
		for (const names of groups) {
			const keys = names.map(name => stem(wordsOf(name).join("")));
			const token = this.#tokens.get(keys[0]) ?? keys[0];
			for (const key of keys) {
				if (!this.#tokens.has(key)) this.#tokens.set(key, token);
				for (let end = 1; end <= key.length; end++) this.#prefixes.add(key.slice(0, end));
			}
		}
	}

	/** of returns the token of a word, or of several words that are written as one. @param {string} word */
	of(word) { return this.#tokens.get(stem(word)); }

	/**
	 * startingAt returns the token of a name of several words, such as "pre vote" or "旧 leader".
	 * @param {string[]} words @param {number} start
	 */
	startingAt(words, start) {
		let token;
		for (let end = start + 1, name = words[start]; end < words.length && this.#prefixes.has(name); end++) {
			token = this.of(name += words[end]) ?? token;
		}
		return token;
	}

	/** within returns the tokens of the names in a run of Chinese characters, longest first. @param {string} run */
	within(run) {
		const tokens = [];
		for (let start = 0; start < run.length;) {
			let token, next = start + 1;
			for (let end = next; end <= run.length && this.#prefixes.has(run.slice(start, end)); end++) {
				if (this.#tokens.has(run.slice(start, end))) [token, next] = [this.#tokens.get(run.slice(start, end)), end];
			}
			if (token) tokens.push(token);
			start = next;
		}
		return tokens;
	}
}
