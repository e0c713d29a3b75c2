// The secondary texts in a lesson's card: its position in the group, and the notes below the
// caption.

import { html } from "../../text/html.js";
import { section } from "../../text/format.js";

/** @typedef {Record<string, any>} Tour a lesson or an exhibit, as features/scenarios/library.js returns it */

/**
 * placeOf returns the group and position of a lesson or museum exhibit, such as "Lesson 2 of 5".
 * @param {Tour} tour
 */
export const placeOf = ({ museum, group, number, of }) => number && html`<span>${group}</span> ·
	<span>${museum ? `Bug ${number} of ${of}` : `Lesson ${number} of ${of}`}</span>`;

/** endsGroup reports whether a lesson is the last one of its group. @param {Tour} tour */
export const endsGroup = ({ museum, number, of }) => !museum && number > 0 && number === of;

/**
 * notesOf returns the notes below the caption. For a lesson this is the end-of-group message. For a
 * museum exhibit it is the correct rule, the consequences of the bug and its source.
 * @param {Tour} tour
 * @param {boolean} last whether the last step is shown
 */
export function notesOf(tour, last) {
	const { group, nextGroup, rule, risk, section: where } = tour;
	const end = last && endsGroup(tour);
	return html`${end && html`<div class="end">${nextGroup
			? `That was the last lesson of “${group}”. The next group is “${nextGroup}”.`
			: "That was the last lesson."}</div>`}
		${rule && html`<div class="rule"><b>The rule:</b> <span>${rule}</span>
			<span>${section(where)}</span></div>`}
		${last && risk && html`<div><b>Why it matters:</b> <span>${risk}</span></div>`}
		${tour.source && html`<small>${sourceOf(tour)}</small>`}`;
}

/** @param {Tour} tour */
function sourceOf({ origin, source, seen = [] }) {
	if (origin !== "reported") return html`${source}`;
	/** @param {{system: string, issue?: string, url: string}} report */
	const link = ({ system, issue = "", url }) =>
		html`<a translate="no" href="${url}" target="_blank" rel="noopener">${system} ${issue} ↗</a> `;
	return html`<span>Reported in:</span> ${seen.map(link)}`;
}
