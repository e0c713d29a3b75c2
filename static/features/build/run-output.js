// What the visitor's code has printed with console.log, in the failing example or around the moment on the stage.

import { isStepKey } from "../../commands/keys.js";
import { define, Panel } from "../../panels/panel.js";
import { time } from "../../text/format.js";
import { fill, html } from "../../text/html.js";

/** @typedef {{at: number, node: string, text: string, icon: string, times: number}} Row an event of the stage */

/** rowsOf returns the output of an example, in which no time passes. @param {import("./lab-worker.js").Verdict} verdict */
const rowsOf = ({ prints = [] }) => prints.map(({ server, text }) => ({ at: 0, node: `S${server}`, text, times: 1 }));

class RunOutput extends Panel {
	#searched = "";
	#listed = "";

	build() {
		this.hidden = true;
		fill(this, html`<details open><summary>Output of console.log</summary>
			<ol tabindex="0" translate="no" dir="ltr"></ol></details>`);
		this.addEventListener("keydown", e => isStepKey(e) || e.stopPropagation());
	}

	/** @param {View} view @param {Page & {firstMode: import("./build.js").Build}} page */
	render({ source, time: { at, events, edge } }, page) {
		const { staged, example, result, requests } = page.firstMode;
		const moment = example ? `${requests}` : [staged, source.uri, events, Math.floor(edge / 1e5)].join();
		if (moment === this.#searched) return;
		this.#searched = moment;
		/** @type {Row[]} */
		const found = (staged && page.ask("search", 0, 0, 0, "print")?.rows) || [];
		const rows = example && "verdict" in result ? rowsOf(result.verdict) : found.filter(row => row.icon === "print")
			.map(row => ({ ...row, text: row.text.replace(/^.*?: /, "") })); // without the event's label
		this.hidden = rows.length === 0;
		const markup = html`${rows.map(row => html`<li class="${row.at > at && "later"}">${!example && html`<time>${time(row.at)}</time>`}
			<b>${row.node}</b> <span>${row.text}${row.times > 1 && ` (×${row.times})`}</span></li>`)}`;
		if (String(markup) === this.#listed) return;
		this.#listed = String(markup);
		const list = this.find("ol");
		fill(list, markup);
		const last = list.children[rows.findLastIndex(row => row.at <= at)];
		list.scrollTop = last ? last.offsetTop + last.offsetHeight - list.clientHeight : 0;
	}
}

define("run-output", RunOutput);
