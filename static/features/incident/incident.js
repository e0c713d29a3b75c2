// An incident in three sentences: since when nothing can be committed, what happened just before, and
// what would help.

import { clock, span } from "../../text/format.js";
import { outage } from "../why/outage.js";
import { beginning, CAUSES } from "./past.js";

/** @import { Row } from "./past.js" */

const JUST = 30e6;  // microseconds before the beginning
const AFTER = 1e6;  // and after it: clocks differ
const MOST = 5;     // events that are named
const LISTED = 4;   // outages whose lengths are named
const CONNECTING = 1e5; // microseconds

/**
 * incident tells what there is to tell at the moment that is shown.
 * @param {any} view panels/view.js
 * @param {Row[]} told the important events, oldest first
 * @returns {{title: string, since: string, before: Row[], helps: string}}
 */
export function incident(view, told) {
	const { time: { at, start }, service: { writes, unknown, down }, source: { epoch }, visibility } = view;
	if (visibility && (writes || unknown)) {
		return { title: visibility.title, since: visibility.text, before: [], helps: "" };
	}
	const out = visibility ?? outage(view);
	if (!out) return { title: "Writes can be committed", since: "", before: [], helps: "" };
	const began = beginning(view, told), then = began ?? at - down;
	const before = told.filter(r => CAUSES.has(r.icon) && r.at > then - JUST && r.at < then + AFTER);
	return { title: out.title, before: before.slice(-MOST), helps: out.text ?? out.facts[1].text,
		since: began === null ? `This began before ${clock(epoch + start)}, when this page was opened.`
			: `This began at ${clock(epoch + began)}, ${span(Math.max(0, at - began))} ago.` };
}

/**
 * summary counts the outages on the timeline, up to the moment that is shown.
 * @param {any} view panels/view.js
 */
export function summary({ lanes, time: { at, start }, source: { epoch }, service, visibility }) {
	const from = Math.max(lanes.from, start), since = second(epoch + from);
	// One that ends right after the page has connected only means that the leader was not known yet.
	const outages = /** @type {[number, number][]} */ (lanes.outages)
		.filter(([began, ended]) => began <= at && ended > start + CONNECTING)
		.map(([began, ended]) => {
			// While servers are not visible, an outage may last longer than it is reported.
			const length = Math.min(ended, at) - began;
			const partial = began <= from + CONNECTING || ended >= at || Boolean(visibility);
			return { length, text: partial ? `at least ${span(length)}` : span(length) };
		});
	const count = outages.length, texts = outages.map(o => o.text);
	if (count === 0 && service?.unknown) return "";
	if (count === 0) return `No outage since ${since}.`;
	if (count === 1) return `1 outage since ${since}, lasting ${texts[0]}.`;
	if (count > LISTED) {
		const longest = outages.reduce((a, b) => (b.length > a.length ? b : a));
		return `${count} outages since ${since}. The longest lasted ${longest.text}.`;
	}
	return `${count} outages since ${since}, lasting ${texts.slice(0, -1).join(", ")} and ${texts.at(-1)}.`;
}

/** second formats a time of day without fractions. @param {number} micros since 1970 */
export const second = micros => clock(micros).replace(/\.\d+/, "");
