// The menu of a server's actions. The Inspect tab shows its state.

import { Card } from "../card.js";
import { element, fill, html, icon, pool, setAttr, setIcon, setText } from "../../text/html.js";
import { define } from "../panel.js";
import { standing, termColour, termLap } from "../../text/format.js";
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
		this.listen("click", "[data-type]", item => this.#act(item));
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
			all.unshift({ type: "entry", text: `Inspect entry ${parseInt(this.#entry.slice(1))}`, icon: "append", why: "",
				intent: { type: "inspect", key: this.#entry } });
		}
		const list = this.#list = all.filter(a => this.#all || !a.rare);
		this.find(".more").hidden = list.length === all.length;
		const items = pool(this.find(".doings"), list.length, () => element(html`
			<button type="button" role="menuitem" tabindex="-1">${icon("kill")}
				<span class="text"></span><kbd></kbd><small></small></button>`));
		const shared = sharedReason(list);
		list.forEach((action, i) => this.#item(items[i], action, shared));
		setText(this.find(".shared"), shared);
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
		setText(this.find(".term"), "term " + node.term);
		setAttr(this.find(".term"), "data-t", termColour(node.term));
		setAttr(this.find(".term"), "data-lap", termLap(node.term));
		setText(this.find(".role"), node.down || standing(node));
	}

	// A reason that several share stands once, below them.
	#item(item, action, shared) {
		const below = shared !== "" && action.why === shared;
		setAttr(item, "data-type", action.type);
		setAttr(item, "aria-disabled", action.why ? "true" : null);
		setIcon(item, action.icon);
		setText(item.querySelector(".text"), action.text);
		setText(item.querySelector("kbd"), action.key);
		setText(item.querySelector("small"), below ? ""
			: this.#sure === action.type ? action.sure : action.why || action.note || "");
		setAttr(item, "aria-describedby", below ? "node-menu-shared" : null);
	}

	#act(item) {
		if (item.getAttribute("aria-disabled")) return;
		const node = this.#node;
		const action = this.#list.find(a => a.type === item.dataset.type);
		if (action.sure && this.#sure !== action.type) {
			this.#sure = action.type;
			return this.render(this.#view);
		}
		this.close();
		const { type, ...rest } = action.intent ?? { type: action.type, node };
		this.intent(type, rest);
	}

	// It stays where it is while its node and its own size do.
	#stand(node, { nodes }) {
		const key = [node.x, node.y, this.offsetHeight, this.parentElement.clientWidth].join();
		if (key === this.#place) return;
		this.#place = key;
		setAttr(this, "data-left", node.x > this.parentElement.clientWidth / 2);
		const others = nodes.filter(n => n !== node);
		// The leader is listed several times, so that covering it costs more than covering another.
		const leaders = others.filter(n => n.role === "leader" && n.alive);
		this.stand(node, [...others, ...leaders, ...leaders, ...leaders]);
	}
}

/** sharedReason is why several actions may not be done now; empty when each has its own. */
function sharedReason(list) {
	const reasons = list.map(a => a.why).filter(Boolean);
	return reasons.find((why, i) => reasons.indexOf(why) !== i) ?? "";
}

define("node-menu", NodeMenu);
