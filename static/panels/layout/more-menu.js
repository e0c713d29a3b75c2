// The More menu beside the tabs: other views of the run, the filters, the theme and the help.

import { FILTERS } from "../../commands/filters.js";
import { fill, html, setAttr, setText } from "../../text/html.js";
import { connectMenu, menuItem } from "../menu.js";
import { define, Panel } from "../panel.js";

const ITEMS = [
	{ name: "table", text: "Table of servers", intent: "showTab", detail: { name: "Nodes" } },
	{ name: "checks", text: "Checks", intent: "showTab", detail: { name: "Checks" } },
	{ name: "search", text: "Search the events", key: "/", intent: "find" },
	{ name: "compare", text: "Compare", key: "C", intent: "compare" },
	{ name: "branches", text: "Branches", key: "Q", intent: "tree" },
	{ name: "incident", text: "Incident", intent: "incident" },
	{ name: "what-if", text: "What if? A simulated copy", intent: "whatIf" },
	{ name: "source", text: "Source", intent: "source" },
	{ name: "script", text: "Edit as a script", intent: "editScript" },
	{ name: "present", text: "Present full screen", key: "F", intent: "present" },
	{ name: "zone", text: "Switch between local time and UTC", intent: "zone" },
	{ name: "theme", text: "", key: "T", intent: "theme" },
	{ name: "help", text: "Help and keys", key: "?", intent: "help" },
];

class MoreMenu extends Panel {
	build() {
		fill(this, html`<button type="button" class="quiet opens">More</button>
			<div class="drop-down">${ITEMS.map(item => menuItem(item.name, item.text, item.key))}
				<h3>Show in the picture</h3>
				<div class="pair" data-stay>${FILTERS.map(f => menuItem("show-" + f.name, f.text, f.key))}</div></div>`);
		connectMenu(this);
		for (const { name, intent, detail } of ITEMS) this.listen("click", "." + name, () => this.intent(intent, detail));
		for (const { name } of FILTERS) this.listen("click", ".show-" + name, () => this.intent("toggleClass", { name }));
	}

	/** @param {View} view @param {Page} page */
	render({ source: { kind, lab, looked, tapped, caps, epoch }, nodes }, page) {
		const messages = !looked || tapped; // a polled cluster reports only indexes
		this.showOnly({ ".source": lab, ".compare": kind === "simulation" && !lab, ".branches": caps.includes("fork"),
			".script": kind === "simulation" && !lab && caps.includes("share") && !/engine=|store=(moment|browser)/.test(page.uri),
			".incident": kind === "live" && nodes.length > 0, ".what-if": kind !== "simulation" && !lab && nodes.length > 0,
			".zone": epoch, h3: messages, ".pair": messages, ".show-print": lab, ".show-values": !looked });
		for (const { name } of FILTERS) setAttr(this.find(".show-" + name), "aria-pressed", String(!page.hidden.has(name)));
		setText(this.find(".theme span"), `Theme: ${page.theme === "auto" ? "system" : page.theme}`);
	}
}

define("more-menu", MoreMenu);
