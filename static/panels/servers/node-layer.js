// The nodes as buttons, for keyboards and screen readers: each stands, unseen, over its picture.

import { element, html, pool, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { shownIndex, shownTerm, standing, unresponsive } from "../../text/format.js";

const stands = n => (/andidate/.test(n.role) && n.alive && !n.paused && n.caption) || standing(n);

const logText = (n, view) =>
	`${n.untold ? "" : `committed up to entry ${shownIndex(view, n.commitIndex)}, `}log up to entry ${shownIndex(view, n.lastIndex)}`;

const sentence = (n, view, mode) => !n.known || unresponsive(n) ? `${n.name}: ${standing(n)}` :
	`${n.name}: ${stands(n)}, term ${shownTerm(view, n.term)}, ${mode.logTexts[n.id - 1] ?? logText(n, view)}`;

class NodeLayer extends Panel {
	#places = new WeakMap();
	#list;
	#clients;

	build() {
		this.#list = element(html`<ul aria-label="Servers"></ul>`);
		this.#clients = element(html`<ul class="unseen" aria-label="Clients"></ul>`);
		this.append(this.#list, this.#clients);
		this.listen("click", "button", b => this.intent("menu", { node: Number(b.dataset.node) }));
		this.listen("focusin", "button", b => this.intent("focus", { node: Number(b.dataset.node) }));
		this.addEventListener("focusout", () => this.intent("focus", { node: 0 }));
		this.addEventListener("keydown", e => this.#move(e));
	}

	render(view, { mode }) {
		setAttr(document.querySelector("#stage"), "data-layout", view.layout);
		const items = [...this.#list.children];
		const nodes = view.nodes.filter(n => !n.gone);
		items.slice(nodes.length).forEach(item => item.remove());
		nodes.forEach((n, i) => this.#show(items[i] ?? this.#add(), n, view, mode));
		const asks = pool(this.#clients, view.clients.length, () => element(html`<li></li>`));
		view.clients.forEach((text, i) => setText(asks[i], text));
	}

	#add() {
		const item = element(html`<li><button type="button" aria-describedby="click-hint"></button></li>`);
		this.#list.append(item);
		return item;
	}

	#show(item, n, view, mode) {
		const button = item.firstElementChild;
		setAttr(button, "data-node", n.id);
		setAttr(button, "aria-pressed", String(Boolean(n.selected)));
		setText(button, sentence(n, view, mode));
		const place = `${n.left} ${n.top} ${n.width} ${n.height}`;
		if (this.#places.get(button) === place) return;
		this.#places.set(button, place);
		button.style.translate = `${n.left}px ${n.top}px`;
		button.style.width = n.width + "px";
		button.style.height = n.height + "px";
	}

	// Arrows go from node to node, as they go along the ring.
	#move(e) {
		const steps = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };
		const step = steps[e.key];
		if (!step || e.shiftKey) return;
		const buttons = [...this.querySelectorAll("button")];
		const at = buttons.indexOf(document.activeElement);
		if (at < 0) return;
		e.preventDefault();
		buttons[(at + step + buttons.length) % buttons.length].focus();
	}
}

define("node-layer", NodeLayer);
