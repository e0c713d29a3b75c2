// A position for printing: its logs with the visitor's own names and numbers, and the three questions.

import { absoluteLink } from "../../addresses/markdown.js";
import { termColour } from "../../text/format.js";
import { html } from "../../text/html.js";
import { addressOf, textOf } from "./address.js";
import { answersOf, legendLines, nameOf, premises, QUESTIONS, readingText, span, unknownText, unsafeText, votersText }
	from "./answers.js";
import { EXAMPLES } from "./examples.js";
import { analyse } from "./planner.js";

/** @typedef {import("./planner.js").Analysis} Analysis */

/**
 * positionSheet returns the sheet of the position in an address. It rejects if the logs cannot be read.
 * @param {URLSearchParams} query
 */
export async function positionSheet(query) {
	const analysis = await analyse(await textOf(query) ?? EXAMPLES[0].text);
	return { title: "Questions about these logs", hasAnswers: true, body: (/** @type {boolean} */ blank) => body(analysis, blank) };
}

// A worksheet always has all questions, because a single one would reveal that the logs cannot occur.
/** @param {Analysis} analysis @param {boolean} blank */
function body(analysis, blank) {
	const link = absoluteLink(`?${addressOf(analysis)}${blank ? "&present&blank" : ""}`);
	const answers = blank ? [] : solutions(analysis);
	return html`<div class="position">${table(analysis)}
			<p>Each box is an entry with its term.</p>${
				[readingText(analysis), ...legendLines(analysis), premises(analysis)].map(text => text && html`<p>${text}</p>`)}</div>
		<ol class="questions">${QUESTIONS.map((question, i) => html`<li><div><h2>${question}</h2>${
			!blank && (answers[i] ?? html`<p>This has an answer only for logs that are proven to be possible.</p>`)}</div></li>`)}</ol>
		<footer><p>Watch it and experiment: <a href="${link}">${link}</a></p></footer>`;
}

/** @param {Analysis} analysis */
function solutions(analysis) {
	const { elections, servers, unsafe } = analysis;
	const details = [
		[unknownText(analysis)],
		elections.filter(e => !servers[e.candidate - 1].down && !servers[e.candidate - 1].unknown)
			.map(e => html`<b>${nameOf(analysis, e.candidate)}</b> <span>${votersText(analysis, e)}</span>`),
		unsafe.length > 0 ? unsafe.map(entry => unsafeText(analysis, entry)) : [unsafeText(analysis)],
	];
	return answersOf(analysis).map(({ title, reason }, i) =>
		html`<p><b>${title}</b></p>${[reason, ...details[i]].map(text => text && html`<p>${text}</p>`)}`);
}

/** @param {Analysis} analysis */
function table(analysis) {
	const { servers, terms, leader } = analysis, length = Math.max(1, ...servers.map(s => s.log.length));
	return html`<table><thead><tr><th scope="col">Log</th>${
		Array.from({ length }, (_, i) => html`<th scope="col">${span(analysis, i + 1)}</th>`)}</tr></thead>
		<tbody>${servers.map(({ id, name, log, down, unknown }) => html`<tr>
			<th scope="row"><b>${name}</b> ${id === leader && html`<span>leader</span>`} ${down && html`<span>down</span>`}</th>
			${unknown ? html`<td colspan="${length}">Unknown log</td>`
				: log.map(term => html`<td data-t="${termColour(term)}">${terms[term]}</td>`)}</tr>`)}</tbody></table>`;
}
