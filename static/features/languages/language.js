// The page in another language than English, by the rows of the files in texts.

import { fetchPart, partFailed } from "../../start/parts.js";
import { fill, origins, READ, remember, shown, spoken } from "../../text/html.js";
import { translateAroundData, unmarked } from "../../text/opaque.js";
import { withInlineCode } from "./inline-code.js";
import { Phrases, rowsOf } from "./phrases.js";

const WORD = /\p{L}{2,}(?![\p{L}:])/gu; // term:4 is none

let phrases = null; // none for English
let labPhrases = null; // for the elements with data-lab-text; none until they are loaded
let labIncluded = false;

/**
 * speak switches the language, also of the texts that are already shown. A page that was translated at build
 * time passes its JavaScript's translation records as rows; the switch is then synchronous.
 * @param {string} code @param {[string, string][]} [rows]
 */
export async function speak(code, rows) {
	const next = code === "en" ? null : new Phrases(rows ?? await loadRows(code, "page"));
	const last = phrases;
	phrases = next;
	labPhrases = null;
	spoken.text = next ? text => translateAroundData(text, english => next.say(english)) : unmarked;
	spoken.sought = text => (next ? text.replace(WORD, word => any(next, word)) : text);
	spoken.markup = root => translate(root, text => text);
	if (rows) return;
	document.documentElement.lang = code;
	// What was not remembered with its English is looked up by its words.
	translate(document.documentElement, text => (last ? last.english(text) : text));
	await translateLabTexts();
}

/** includeLabTexts loads the translations of the lab's texts, now and for every later language. */
export function includeLabTexts() {
	labIncluded = true;
	const loaded = translateLabTexts();
	globalThis.raftariumLoading?.(loaded); // see start/on-demand.js
}

// If the files cannot be loaded, the lab's texts stay in English.
async function translateLabTexts() {
	const own = phrases, code = document.documentElement.lang;
	if (!own || !labIncluded) return;
	try {
		const [{ LabPhrases }, rows] = await Promise.all([import("./lab-phrases.js").catch(partFailed),
			loadRows(code, "lab")]);
		if (own !== phrases) return; // the language has changed meanwhile
		labPhrases = new LabPhrases(rows, text => own.say(text));
		fillLabTexts(document);
	} catch (error) {
		console.info("raftarium: reading the translations of the lab:", error);
	}
}

// any gives the search of the stage what a word may be in English; a|b is one of both there, and a
// space within is the sign 31.
const any = (next, word) => [word, ...next.sought(word)].join("|").replaceAll(" ", "\x1f");

// loadRows fetches the rows of one language, which scripts/build-wasm extracts from the files in texts.
async function loadRows(code, part) {
	const file = await fetchPart(new URL(`../../dist/texts/${code}/${part}.txt`, import.meta.url)).catch(() => null);
	if (!file?.ok) throw new Error("The language could not be loaded. Check your connection, and try again.");
	return rowsOf(await file.text(), code);
}

/** missing lists what was shown in English as it has no row. */
export const missing = () => [...phrases?.missing ?? []];

/** choose speaks a language from now on. A static site also caches it for offline use. */
export async function choose(code) {
	await speak(code);
	if (document.documentElement.dataset.site) {
		import("../offline/offline.js").catch(partFailed).then(offline => offline.keepLanguage())
			.catch(error => console.info("raftarium: caching the language:", error));
	}
}

// fillLabTexts translates the elements that have their English text in data-lab-text.
function fillLabTexts(root) {
	for (const element of root.querySelectorAll("[data-lab-text]")) {
		const english = element.dataset.labText;
		if (element.translate) fill(element, withInlineCode(labPhrases?.say(english) ?? english));
	}
}

function translate(root, englishOf) {
	fillLabTexts(root);
	const nodes = document.createTreeWalker(root, NodeFilter.SHOW_ELEMENT | NodeFilter.SHOW_TEXT,
		node => (node.translate === false || node.hasAttribute?.("data-translated")
			|| /^(noscript|style|script)$/.test(node.localName)
			? NodeFilter.FILTER_REJECT : NodeFilter.FILTER_ACCEPT));
	// renewed gives the text in the language of now, and remembers its English with its owner.
	const renewed = (owner, key, text, own) => {
		const known = origins.get(owner)?.[key];
		const english = own ?? (known?.text === text ? known.english : englishOf(text));
		return remember(owner, key, english, spoken.text(english));
	};
	while (nodes.nextNode()) {
		const node = nodes.currentNode;
		if (node.nodeType === Node.TEXT_NODE) {
			const text = renewed(node, "data", node.data, node.parentNode[shown]);
			if (text !== node.data) node.data = text;
			continue;
		}
		for (const { name, value } of node.attributes) {
			if (READ.test(name)) node.setAttribute(name, renewed(node, name, value));
		}
	}
}
