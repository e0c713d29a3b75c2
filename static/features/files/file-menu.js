// What can be made of a run: a recording to keep, and files for other programs and for people.

import { Card } from "../../panels/card.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { define } from "../../panels/panel.js";

const ITEMS = [
	{ wish: "save", name: "Save the recording", icon: "file",
		note: "All events, to open here again or to check with “raftarium check”." },
	{ wish: "pick", name: "Open a recording …", icon: "open",
		note: "A .raftrace or .ndjson file. You can also drop it anywhere onto the page." },
];

const EXPORTS = [
	{ as: "film", name: "Film", note: "The last ten seconds, or another part, for chats and slides." },
	{ as: "png", name: "Picture, PNG", note: "The cluster at this moment, with its caption." },
	{ as: "svg", name: "Picture, SVG", note: "The same moment as a drawing, for papers and slides." },
	{ as: "scenario", name: "Scenario file", again: true,
		note: "All actions with their times, as a script for “raftarium scenario”." },
	{ as: "gotest", name: "Go test", again: true,
		note: "Repeats the run in your tests and expects the same hash." },
	{ as: "perfetto", name: "Perfetto", note: "Roles, faults and messages over time, for "
		+ "ui.perfetto.dev." },
	{ as: "shiviz", name: "ShiViz", note: "A log with vector clocks, which shows what could "
		+ "influence what." },
	{ as: "ndjson", name: "ndjson", note: "One event per line, for jq and scripts." },
];

const NOT_AGAIN = "Only a simulation can be run again.";
const NEEDS_PROGRAM = "This format would run Raftarium’s own Raft core, and not your program.";

class FileMenu extends Card {
	build() {
		super.build();
		fill(this, html`<section role="dialog" aria-labelledby="file-title">
			<header><h2 id="file-title">Save and open</h2>
				<button type="button" class="close" aria-label="Close">${icon("close")}</button></header>
			<div class="items main"></div>
			<h3>Export as</h3>
			<div class="items exports"></div>
			</section>`);
		this.#list(".main", ITEMS);
		this.#list(".exports", EXPORTS);
		this.listen("click", ".items button", b => this.#choose(b));
		this.closeBeside(".files");
	}

	#list(where, items) {
		const buttons = pool(this.find(where), items.length, i => element(html`
			<button type="button">${items[i].icon ? icon(items[i].icon) : ""}<b>${items[i].name}</b>
				<small></small></button>`));
		items.forEach((item, i) => {
			Object.assign(buttons[i].dataset, item.as ? { as: item.as } : { wish: item.wish });
		});
	}

	render(view, page) {
		const { uri, kind, lab } = view.source;
		const nothing = view.nodes.length === 0 ? "There is nothing to save yet." : "";
		const again = kind === "simulation" || Boolean(page.recordings[uri]?.run);
		const notAgain = lab ? NEEDS_PROGRAM : again ? "" : NOT_AGAIN;
		[...ITEMS, ...EXPORTS].forEach((item, i) => {
			const button = this.querySelectorAll(".items button")[i];
			const why = item.wish === "pick" ? "" : nothing || (item.again ? notAgain : "");
			setAttr(button, "aria-disabled", why ? "true" : null);
			setText(button.querySelector("small"), why || item.note);
		});
	}

	/** toggle opens the menu, or closes it. */
	toggle() {
		if (this.open) return this.close();
		this.enter();
	}

	#choose(button) {
		if (button.getAttribute("aria-disabled")) return;
		const { as, wish } = button.dataset;
		this.close();
		if (as === "film") this.intent("filmCard");
		else this.intent("file", as ? { wish: "export", as } : { wish });
	}
}

define("file-menu", FileMenu);
