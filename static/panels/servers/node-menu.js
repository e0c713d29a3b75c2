// The menu of a server's actions. The Inspect tab shows its state. An action has the same place for
// every server and in every state, so texts that come and go are shown below the actions.

import { Card } from "../card.js";
import { element, fill, html, icon, pool, setAttr, setIcon, setText } from "../../text/html.js";
import { setRefusal } from "../menu.js";
import { define } from "../panel.js";
import { shownIndex, shownTerm, standing, termColour, termLap } from "../../text/format.js";
import { actions } from "../../commands/actions.js";

class NodeMenu extends Card {
	#node = 0;
	#place = "";
	#entry = ""; // the key of the log entry that was tapped, such as e2@3
	#uri = "";
	#list = [];
	#view = null;
	#all = false; // what is rarely done is offered too
	#sure = "";   // what was pressed once and wants a second press

	build() {
		super.build();
		fill(this, html`
			<header><b class="name"></b><span class="term"></span><span class="role"></span>
				<button type="button" class="close" aria-label="Close">
					${icon("close")}</button></header>
			<div class="items" role="menu"><div class="doings" role="none"></div>
				<button type="button" role="menuitem" class="more" tabindex="-1">${icon("more")}
					<span class="text">More</span></button></div>
			<p class="shared" id="node-menu-shared"></p>`);
		this.listen("click", "[data-type]", (item, e) => this.#act(item, e.detail > 1));
		this.listen("click", ".more", () => this.#open());
	}

	/** show opens the card for a node; keyboard says that the focus shall go there. */
	show(node, view, keyboard, entry = "") {
		this.#entry = entry;
		this.#node = node;
		this.#place = "";
		this.#uri = view.source.uri;
		this.#all = false;
		this.#sure = "";
		this.enter(keyboard ? this.find("[role=menu]") : null);
		this.render(view);
	}

	render(view) {
		this.#view = view;
		if (!this.open) return;
		const node = view.nodes.find(n => n.id === this.#node);
		if (!node || view.source.uri !== this.#uri) return this.close();
		this.#tell(node);
		const all = actions(view, node);
		if (this.#entry) {
			all.splice(all.findIndex(a => a.type === "inspect") + 1, 0, { type: "entry", icon: "append", why: "",
				text: `Inspect entry ${shownIndex(view, parseInt(this.#entry.slice(1)))}`, intent: { type: "inspect", key: this.#entry } });
		}
		const list = this.#list = all.filter(a => this.#all || !a.rare);
		this.find(".more").hidden = list.length === all.length;
		const items = pool(this.find(".doings"), list.length, () => element(html`
			<button type="button" role="menuitem" tabindex="-1">${icon("kill")}
				<span class="text"></span><kbd></kbd><small></small></button>`));
		list.forEach((action, i) => this.#item(items[i], action));
		const remarks = [...new Set(list.map(remark))].filter(Boolean);
		const lines = pool(this.find(".shared"), remarks.length, () => element(html`<span></span>`));
		remarks.forEach((text, i) => setText(lines[i], text));
		this.#stand(node, view);
	}

	#open() {
		const before = this.#list.length;
		this.#all = true;
		this.render(this.#view);
		this.find(".doings").children[before].focus({ preventScroll: true });
	}

	#tell(node) {
		setAttr(this.find(".items"), "aria-label", node.name);
		setText(this.find(".name"), node.name);
		const stale = node.notVisible && !node.known;
		this.find(".term").hidden = Boolean(stale);
		setText(this.find(".term"), "term " + shownTerm(this.#view, node.term));
		setAttr(this.find(".term"), "data-t", termColour(node.term));
		setAttr(this.find(".term"), "data-lap", termLap(node.term));
		setText(this.find(".role"), node.down || standing(node));
	}

	#item(item, action) {
		setAttr(item, "data-type", action.type);
		setAttr(item, "data-wide", isWide(action));
		setRefusal(item, action.why);
		setIcon(item, action.icon);
		setText(item.querySelector(".text"), action.text);
		setText(item.querySelector("kbd"), action.key);
		setText(item.querySelector("small"), this.#sure === action.type ? action.sure : isWide(action) && action.note || "");
		setAttr(item, "aria-describedby", remark(action) ? "node-menu-shared" : null);
	}

	#act(item, isDoubleClick) {
		const node = this.#node;
		const action = this.#list.find(a => a.type === item.dataset.type);
		if (action.why) return this.intent("say", { text: action.why });
		if (isDoubleClick && !action.sure) return; // the first click has opened the menu, or More
		if (action.sure && this.#sure !== action.type) {
			this.#sure = action.type;
			return this.render(this.#view);
		}
		this.close();
		const { type, ...rest } = action.intent ?? { type: action.type, node };
		this.intent(type, rest);
	}

	// It stays where it is until More is pressed or the stage is resized.
	#stand(node, { nodes }) {
		const key = [this.#all, this.parentElement.clientWidth, this.parentElement.clientHeight].join();
		if (key === this.#place) return;
		this.#place = key;
		setAttr(this, "data-left", node.x > this.parentElement.clientWidth / 2);
		const others = nodes.filter(n => n !== node);
		// The leader is listed several times, so that covering it costs more than covering another.
		const leaders = others.filter(n => n.role === "leader" && n.alive);
		this.stand(node, [...others, ...leaders, ...leaders, ...leaders]);
	}
}

/** isWide reports whether an action has a row of its own, with its note. */
const isWide = action => Boolean(action.rare || action.sure);

/** remark returns what the menu says about an action below all of them, or "". */
const remark = action => action.why || !isWide(action) && action.note || "";

define("node-menu", NodeMenu);
