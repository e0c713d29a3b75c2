// Describes what an executed line did, and which input started an execution.

import { html } from "../../text/html.js";

/** @typedef {import("./follower.js").Execution} Execution */
/** @typedef {import("./follower.js").Change} Change */
/** @typedef {import("./follower.js").Message} Message */
/** @typedef {(server: number) => string} NameOf */

const MAX_INPUTS = 4;
const KEPT_VALUES = 3; // at each end of a long list

/** verbatim marks text from the user's program, which is never translated. @param {unknown} text */
export const verbatim = text => html`<bdi translate="no">${text}</bdi>`;

/** entries formats the length of a list or map. @param {string} count */
export const entries = count => html`<span>${count === "1" ? "1 entry" : `${count} entries`}</span>`;

/** valuesMarkup shows the values that a line computed. @param {string[]} texts */
export function valuesMarkup(texts) {
	const kept = texts.length > 2 * KEPT_VALUES + 1 ? [...texts.slice(0, KEPT_VALUES), "…", ...texts.slice(-KEPT_VALUES)] : texts;
	return kept.length === 0 ? html`` : html`<samp translate="no">${kept.join(" · ")}</samp> `;
}

/** @param {Change} change */
function changeMarkup({ name, length, old, new: now }) {
	if (!now) return html`${verbatim(name)}: <span>deleted</span>`;
	if (length) return old ? html`${verbatim(name)}: ${entries(old)} → ${now}` : html`${verbatim(name)}: ${entries(now)}`;
	return verbatim(old ? `${name}: ${old} → ${now}` : `${name} = ${now}`);
}

/**
 * mainChanges omits the elements that were added to or removed from a list or map, because the
 * change of its length describes them.
 * @param {Change[]} changes
 */
function mainChanges(changes) {
	const resized = changes.filter(c => c.length).slice(0, 16).map(c => c.name + "[");
	return changes.filter(c => (c.old && c.new) || !resized.some(prefix => c.name.startsWith(prefix)));
}

/**
 * messageMarkup describes a message. It is a button if the line at the other end is known.
 * @param {Message} message @param {string} words @param {string} title
 */
function messageMarkup({ type, other }, words, title) {
	const text = html`${verbatim(type)} <span>${words}</span>`;
	return other ? html`<button type="button" class="message" title="${title}"
		data-position="${JSON.stringify(other)}">${text}</button>` : html`<span class="message">${text}</span>`;
}

/** @param {{peer?: number, type: string}} message @param {NameOf} nameOf */
function destinationText({ peer, type }, nameOf) {
	if (peer) return `sent to ${nameOf(peer)}`;
	return type === "save" ? "sent to the disk" : "sent to a client";
}

/**
 * effectsOf returns the markup of each effect of execution.lines[index].
 * @param {Execution} execution @param {number} index @param {NameOf} nameOf
 */
export const effectsOf = ({ lines, sent = [] }, index, nameOf) => [
	...mainChanges(lines[index].changes ?? []).map(c => html`<span>${changeMarkup(c)}</span>`),
	...sent.filter(m => m.index === index)
		.map(m => messageMarkup(m, destinationText(m, nameOf), "Go to the line that receives it")),
	...lines[index].saved ? [html`<span>saved</span>`] : [],
	...lines[index].firesInMillis ? [html`<span>${`fires in ${lines[index].firesInMillis} ms`}</span>`] : [],
];

/**
 * limited returns at most max items, followed by the number of the others.
 * @param {unknown[]} items @param {number} max
 */
export const limited = (items, max) =>
	html`${items.slice(0, max).map(item => html`${item} `)}${items.length > max && html`<i>${items.length - max} more</i>`}`;

/**
 * inputsOf returns the markup of the messages that an execution received.
 * @param {Execution} execution @param {NameOf} nameOf
 */
export const inputsOf = ({ received = [] }, nameOf) => (received.length === 0 ? html`<span>woke up after a wait</span>`
	: limited(received.map(m => inputMarkup(m, nameOf)), MAX_INPUTS));

/** The words for the lab's own messages, whose types do not appear in the user's code. */
const LAB_INPUTS = new Map([["init", "the server starts"], ["start", "a client sends a command"]]);

/** @param {Message} message @param {NameOf} nameOf */
function inputMarkup(message, nameOf) {
	const { peer, type } = message;
	if (!peer && LAB_INPUTS.has(type)) return html`<span class="message">${LAB_INPUTS.get(type)}</span>`;
	return messageMarkup(message, peer ? `received from ${nameOf(peer)}` : "received", "Go to the line that sent it");
}
