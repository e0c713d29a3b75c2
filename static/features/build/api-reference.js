// The reference of the visitor's API. It covers the stage and not the editor, so that it can be read
// while typing. Its descriptions are those that the editor's completion shows.

import { openLayer } from "../../commands/escape.js";
import { define, Panel } from "../../panels/panel.js";
import { fill, html, icon } from "../../text/html.js";
import { ENTRY, GLOBALS, HANDLERS, MEMBERS } from "../editor/api-names.js";

/** @typedef {import("../editor/api-names.js").Member} Member */

const MANUAL = "https://github.com/raftarium/raftarium/blob/main/docs/build-api.md";

/** @param {string} text */
const code = text => html`<code translate="no">${text}</code>`;

/** @param {import("../editor/api-names.js").Fields} fields */
const fieldsMarkup = fields => html`<ul>${Object.entries(fields).map(([name, description]) =>
	html`<li>${code(name)} <span>${description}</span></li>`)}</ul>`;

/** @param {string} name @param {Member} member */
function memberMarkup(name, { description, parameters, returns }) {
	const objects = Object.entries(parameters ?? {}).filter(([, fields]) => Object.keys(fields).length > 0);
	/** @param {unknown} label @param {import("../editor/api-names.js").Fields} fields */
	const objectMarkup = (label, fields) => html`<details><summary>${label}
		${code(`{ ${Object.keys(fields).join(", ")} }`)}</summary>${fieldsMarkup(fields)}</details>`;
	return html`<dt>${code(parameters ? `${name}(${Object.keys(parameters).join(", ")})` : name)}</dt>
		<dd><p>${description}</p>${objects.map(([parameter, fields]) => objectMarkup(code(`${parameter}:`), fields))}
			${returns && objectMarkup(code("return"), returns)}</dd>`;
}

/** @param {string} prefix @param {Record<string, Member>} members */
const membersMarkup = (prefix, members) => Object.entries(members).map(([name, member]) => memberMarkup(prefix + name, member));

class ApiReference extends Panel {
	/** @type {HTMLElement | null} */ #opener = null;
	#requests = 0;

	build() {
		this.hidden = true;
		fill(this, html`<section id="api-reference" aria-labelledby="api-title">
			<header><h2 id="api-title">API reference</h2>
				<button type="button" class="button only-icon" aria-label="Close">${icon("close")}</button></header>
			<div tabindex="0">
				<p>Each server runs its own copy of your class, one handler at a time. Messages can be lost, delayed
					or delivered twice. A timer fires once. After a crash, only what was saved is left.</p>
				<h3>Handlers that you write</h3><dl>${membersMarkup("", HANDLERS)}</dl>
				<h3>What a server can use</h3>
				<dl>${membersMarkup("this.", MEMBERS)}
					${Object.entries(GLOBALS).map(([name, members]) => membersMarkup(`${name}.`, members))}</dl>
				<h3>An entry of the log</h3>${fieldsMarkup(ENTRY)}
				<p><a href="${MANUAL}" target="_blank" rel="noopener noreferrer">More in the manual</a></p>
			</div></section>`);
		this.listen("click", "button", () => this.toggle());
		this.addEventListener("keydown", e => e.stopPropagation());
	}

	/** toggle opens or closes the reference. @param {HTMLElement} [opener] gets the focus back */
	toggle(opener) {
		this.hidden = !this.hidden;
		openLayer(this, () => this.toggle());
		this.#opener = opener ?? this.#opener;
		(this.hidden ? this.#opener : this.find("section > div"))?.focus();
	}

	/**
	 * render closes the reference when the tests start, because it would cover their result.
	 * @param {any} _ @param {{firstMode: import("./build.js").Build}} page
	 */
	render(_, { firstMode: { requests } }) {
		if (requests !== this.#requests) this.hidden = true;
		this.#requests = requests;
	}
}

define("api-reference", ApiReference);
