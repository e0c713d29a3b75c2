// The texts around the caption in a lesson's card.

import { html } from "../../text/html.js";
import { section } from "../../text/format.js";

/** @typedef {Record<string, any>} Tour a lesson or an exhibit, as features/scenarios/library.js returns it */

/** placeOf returns where a lesson or an exhibit stands in its group. @param {Tour} tour */
export const placeOf = ({ museum, group, number, of }) => number && html`<span>${group}</span> ·
	<span>${museum ? `Bug ${number} of ${of}` : `Lesson ${number} of ${of}`}</span>`;

/** endsGroup reports whether a lesson is the last one of its group. @param {Tour} tour */
export const endsGroup = ({ museum, number, of }) => !museum && number > 0 && number === of;

/**
 * notesOf returns what is shown below the caption: the end of a group of lessons, or the rule of an
 * exhibit, the consequences of its bug and where that was seen.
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
