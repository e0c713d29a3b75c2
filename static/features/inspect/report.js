// Renders the parts of a report (see viz/internal/inspect). Elements are reused, so that a button keeps
// the focus while the run plays.

import { termColour, termLap } from "../../text/format.js";
import { element, html, pool, setAttr, setText } from "../../text/html.js";
import { unmarked } from "../../text/opaque.js";
import { DEFINITION } from "./variables.js";

/** @typedef {NonNullable<View["inspect"]>} Report */
/** @typedef {Report["groups"][number]["fields"][number]} Field */

/** @type {Record<string, [string, string]>} the sign of each result, and its name */
const RESULTS = {
	passed: ["✓", "yes"], failed: ["✕", "no"], done: ["→", "done"], unneeded: ["–", "nothing to do"],
	notReached: ["·", "not evaluated"], skipped: ["↷", "skipped"], unknown: ["?", "not known"],
};

/** @param {Element} parent @param {string} selector */
export const part = (parent, selector) => /** @type {HTMLElement} */ (parent.querySelector(selector));

/**
 * renderList gives a parent one child for each item.
 * @template T
 * @param {Element} parent @param {T[]} items
 * @param {ReturnType<typeof html>} markup of a new child
 * @param {(child: HTMLElement, item: T) => void} render
 */
export function renderList(parent, items, markup, render) {
	const children = pool(parent, items.length, () => element(markup));
	items.forEach((item, i) => render(children[i], item));
}

/** setCode writes identifiers and values, which are never translated. @param {Element} to @param {string} code */
function setCode(to, code) {
	const text = unmarked(code);
	if (to.textContent !== text) to.textContent = text;
}

/** @param {Element} parent @param {Report["groups"]} groups */
export function renderGroups(parent, groups) {
	renderList(parent, groups, html`<section><h3></h3><dl></dl>${DEFINITION}</section>`, (section, { title, fields }) => {
		setText(part(section, "h3"), title);
		renderList(part(section, "dl"), fields, html`<div><dt translate="no"><button type="button"></button></dt>
			<dd><span class="entries"></span><b translate="no"></b><i>not known</i></dd></div>`, renderField);
	});
}

/** @param {HTMLElement} row @param {Field} field */
function renderField(row, { name, value, entries }) {
	setAttr(row, "data-wide", entries.length > 1 || name.length + value.length > 22);
	setCode(part(row, "dt button"), name);
	setCode(part(row, "dd > b"), value);
	setAttr(part(row, "dd > i"), "hidden", value !== "" || entries.length > 0);
	renderList(part(row, ".entries"), entries, html`<button type="button"></button>`, (button, entry) => {
		setAttr(button, "data-key", entry.key);
		setAttr(button, "data-t", termColour(entry.term));
		setAttr(button, "data-lap", termLap(entry.term));
		setAttr(button, "title", `Entry ${entry.index}, term ${entry.term}`);
		setText(button, entry.text || `Entry ${entry.index}`);
	});
}

/** @param {Element} list @param {Report["checks"]} checks */
export function renderChecks(list, checks) {
	renderList(list, checks, html`<li><span class="sign" role="img"></span><span class="text"></span>
		<code translate="no"></code><small></small></li>`, (item, { text, values, result, deciding, remark }) => {
		const [sign, name] = RESULTS[result];
		setAttr(item, "data-result", result);
		setAttr(item, "aria-current", deciding ? "step" : null);
		setText(part(item, ".sign"), sign);
		for (const attribute of ["aria-label", "title"]) setAttr(part(item, ".sign"), attribute, name);
		setText(part(item, ".text"), text);
		setCode(part(item, "code"), values);
		setText(part(item, "small"), remark);
	});
}

/** renderLines lists events. Those with a key are buttons. @param {Element} list @param {Report["causes"]} lines */
export function renderLines(list, lines) {
	renderList(list, lines, html`<li><p><b></b> <span></span></p><button type="button"><b></b> <span></span></button></li>`,
		(item, { key, name, text }) => {
			const [shown, other] = key ? ["button", "p"] : ["p", "button"];
			for (const [selector, used] of /** @type {const} */ ([[shown, true], [other, false]])) {
				setAttr(part(item, selector), "hidden", !used);
				setText(part(item, `${selector} b`), used ? name : "");
				setText(part(item, `${selector} span`), used ? text : "");
			}
			setAttr(part(item, "button"), "data-key", key);
		});
}

/**
 * membership describes the configuration at a server: in full for the leader, and for another server
 * only what differs from the cluster's.
 * @param {Server} server @param {View} view
 */
export function membership(server, { group }) {
	const reason = server.lastIndex === 0 ? "It cannot know whether it is new or has lost its data. "
		: "It may have lost entries that it had acknowledged. ";
	const doubt = server.doubtful ? reason : "";
	if (server.member === false) return doubt + "It is not a member, so its entries do not count.";
	const members = server.groupText || (server.role === "leader" ? group.text : "");
	const index = server.groupText ? 0 : group.index;
	return doubt + (members && `Members: ${members}${index > 0 ? `, by entry ${index}` : ""}.`);
}
