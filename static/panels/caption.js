// Renders the markup of a caption. Defined words and names of servers are bold. Entries and terms
// get the same colours as in the cluster picture.

import { termColour } from "../text/format.js";

// Matches everything that namePattern in internal/learn/course matches, durations and *definitions*.
const MARKUP = /\[([^|\]]+)\|([^\]]+)\]|(S\d+|\b[a-z] = \d+|\d+(?:[.,]\d)? m?s\b)|(?:[Tt]erm|任期) (\d+)|\*([^*]+)\*/g;

/**
 * captionNodes returns the DOM nodes of a caption that is already translated.
 * @param {string} text
 * @param {Record<string, number>} terms the Raft term of each visible name; 0 while terms are
 * hidden, and -1 for a server that is down. A value whose term is unknown is grey.
 * @param {boolean} literal the text contains users' data, so asterisks and brackets are not markup
 * @returns {(Node | string)[]}
 */
export function captionNodes(text, terms, literal = false) {
	/** @type {(Node | string)[]} */
	const nodes = [];
	let end = 0;
	for (const match of text.matchAll(MARKUP)) {
		const [whole, label, token, name, term, definition] = match;
		if (literal && (label || definition)) continue;
		nodes.push(text.slice(end, match.index));
		end = match.index + whole.length;
		const node = document.createElement(definition ? "dfn" : "span");
		node.textContent = (definition ?? label ?? whole).replaceAll("*", "");
		if (!definition) markName(node, token ?? name ?? "t" + term, terms);
		nodes.push(node);
	}
	return [...nodes, text.slice(end)];
}

/** @param {HTMLElement} node @param {string} name @param {Record<string, number>} terms */
function markName(node, name, terms) {
	node.className = "name";
	const term = terms[name] ?? (name.includes(" = ") ? -1 : undefined);
	if (term === undefined) return;

	if (/^S\d+$/.test(name)) node.dataset.kind = "server";
	else if (/^t\d$/.test(name)) node.dataset.kind = "term";
	else node.dataset.kind = "entry";
	node.dataset.t = String(term < 0 ? -1 : termColour(term));
}
