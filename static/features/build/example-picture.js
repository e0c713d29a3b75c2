// The picture of a failing example: the server's state, what happened to it, what Raft requires, and
// what the code did. Entries look as they do on the stage, and each index has its own column.

import { html } from "../../text/html.js";
import { labText } from "../lab/lab-text.js";

// internal/lab/verdict/example.go documents these types.
/** @typedef {{index: number, term: number, command: string, committed?: boolean, wrong?: boolean}} Entry */
/** @typedef {{name: string, value: string, wrong?: boolean}} Field */
/** @typedef {{label: string, entries?: Entry[], message?: boolean, fields?: Field[], note?: string}} Row */
/** @typedef {{handler: string, lines: {line: number, values?: string, wrong?: boolean}[]}} Call */
/**
 * @typedef {{level: number, passed: number, total: number, given: Row[], required: Row, actual: Row,
 *   calls?: Call[]}} Example
 */

const TERM_COLOURS = 8; // theme.Terms
const MAX_WIDE_COLUMNS = 4;
const MAX_NARROW_NUMBER = 999; // the largest index or term that fits a narrow column
const GAP = 0; // the placeholder for a range of omitted indexes
const WRONG = html`<span class="unseen">wrong</span>`;

/** @param {Entry} entry */
export const entryMarkup = ({ index, term, command, committed, wrong }) => html`<span class="entry"
	data-colour="${term > 0 ? (term - 1) % TERM_COLOURS + 1 : 0}" ${committed && "data-committed"} ${wrong && "data-wrong"}
	><span class="unseen">entry ${index}</span> <b translate="no">${command || (term ? "–" : "?")}</b>
	${term > 0 && html`<small data-term="${term}"><span>term ${term}</span></small>`}
	${committed && html`<span class="unseen">committed</span>`} ${wrong && WRONG}</span>`;

/**
 * columnsOf returns the index of each column. The lab abbreviates long logs, so there may be gaps.
 * @param {Entry[]} entries of all rows
 */
function columnsOf(entries) {
	const indexes = [...new Set(entries.map(entry => entry.index))].sort((a, b) => a - b);
	return indexes.flatMap((index, i) => (index > indexes[i - 1] + 1 ? [GAP, index] : [index]));
}

/** @param {Entry[]} entries @param {number[]} indexes of the picture's columns */
function entriesMarkup(entries, indexes) {
	if (entries.length === 0) return html`<span class="entries none">no entries</span>`;
	return html`<span class="entries">${indexes.map((index, i) => {
		if (index === GAP) {
			const isInside = entries[0].index <= indexes[i - 1] && entries[entries.length - 1].index >= indexes[i + 1];
			return html`<span class="gap">${isInside && "…"}</span>`;
		}
		const entry = entries.find(e => e.index === index);
		return entry ? entryMarkup(entry) : html`<span></span>`;
	})}</span>`;
}

/** @param {Field} field */
const fieldMarkup = ({ name, value, wrong }) => html`<span ${wrong && "data-wrong"}><code translate="no"
	>${name}: <b>${value}</b></code> ${wrong && WRONG}</span>`;

/** @param {Row} row @param {"given" | "required" | "actual"} kind @param {number[]} indexes */
const rowMarkup = ({ label, entries, message, fields = [], note }, kind, indexes) => html`<div
	class="${kind}" ${message && "data-message"}><dt>${labText(label)}</dt>
	<dd>${entries && entriesMarkup(entries, indexes)}${(fields.length > 0 || note)
		&& html`<div class="fields">${fields.map(fieldMarkup)}${note && html`<p>${labText(note)}</p>`}</div>`}</dd></div>`;

/** exampleMarkup returns the picture. @param {Example} example */
export function exampleMarkup({ given, required, actual }) {
	const entries = [...given, required, actual].flatMap(row => row.entries ?? []);
	const indexes = columnsOf(entries), large = entries.some(({ index, term }) => Math.max(index, term) > MAX_NARROW_NUMBER);
	const narrow = large || indexes.length > MAX_WIDE_COLUMNS;
	/** @param {number} index */
	const heading = index => (index === GAP ? html`<span class="gap"></span>`
		: html`<span><span>${narrow ? index : `entry ${index}`}</span></span>`);
	return html`<dl class="example" ${narrow && "data-narrow"} ${large && "data-large"}>
		${indexes.length > 0 && html`<div class="indexes" aria-hidden="true"><dt></dt><dd><span class="entries"
			>${indexes.map(heading)}</span></dd></div>`}
		${given.map(row => rowMarkup(row, "given", indexes))}
		${rowMarkup(required, "required", indexes)}${rowMarkup(actual, "actual", indexes)}</dl>`;
}
