// The card of a message on its way: what it says, why it was sent, and what a hand can do to it.

import { Card } from "../../panels/card.js";
import { element, fill, html, icon, pool, setAttr, setIcon, setText } from "../../text/html.js";
import { define } from "../../panels/panel.js";
import { section, time, upper } from "../../text/format.js";
import { lacking } from "../../commands/actions.js";

const LATER = 50000; // microseconds that one delay is

class MessageMenu extends Card {
	#message = null;
	#entering = false; // it gets the focus as soon as there is something to see
	#place = "";
	#list = [];

	build() {
		super.build();
		setAttr(this, "role", "dialog");
		setAttr(this, "aria-labelledby", "message-menu-name");
		fill(this, html`
			<header><b class="name" id="message-menu-name"></b><span class="way"></span>
				<button type="button" class="close" aria-label="Close">${icon("close")}</button></header>
			<p class="says"></p>
			<p class="cause"><b>Why it was sent</b> <span></span></p>
			<dl class="facts"><dt>sent</dt><dd></dd><dt>arrives</dt><dd></dd><dt>number</dt><dd></dd></dl>
			<div class="items" role="menu" aria-label="What to do with it"></div>
			<p class="shared"></p>
			<p class="rest">Time is paused while you read.</p>`);
		this.listen("click", "[role=menuitem]", item => this.#act(item));
	}

	/** take gives the card the focus, for those who came by keyboard. */
	take() {
		this.#entering = this.hidden;
		if (this.open) this.enter(this.find("[role=menuitem]:not([aria-disabled])") ?? this.find(".close"));
	}

	render(view) {
		const message = view.message?.open ? view.message : null;
		if (!message) return this.#hide();
		this.#message = message;
		this.hidden = false;
		this.#tell(message);
		const why = lacking(view, "message");
		const list = this.#list = why ? [] : handles(view, message);
		const items = pool(this.find(".items"), list.length, () => element(html`
			<button type="button" role="menuitem" tabindex="-1">${icon("hand")}
				<span class="text"></span><small></small></button>`));
		list.forEach((handle, i) => show(items[i], handle));
		setText(this.find(".shared"), why && "Messages can be held and dropped only in a simulated cluster.");
		this.find(".rest").hidden = !message.rest;
		this.#stand(message, view.nodes);
		if (this.#entering) this.take();
	}

	#tell(m) {
		setAttr(this, "data-class", m.class);
		setText(this.find(".name"), upper(m.title));
		setText(this.find(".way"), `${m.from} → ${m.to}, term ${m.term}`);
		setText(this.find(".says"), upper(m.text) + ".");
		const { title, text, section: where } = m.cause;
		this.find(".cause").hidden = !text;
		setText(this.find(".cause span"), `${title} ${text}${where ? ` (${section(where)})` : ""}.`.trim());
		const facts = [time(m.sentAt, 3), arrival(m), m.copy ? `${m.n}, copy ${m.copy}` : m.n];
		this.querySelectorAll("dd").forEach((dd, i) => setText(dd, String(facts[i])));
	}

	#act(item) {
		if (item.getAttribute("aria-disabled")) return;
		const { act, by = 0 } = this.#list[[...item.parentElement.children].indexOf(item)];
		const { node, boot, n, copy } = this.#message;
		this.intent("message", { act, node, boot, n, copy, byMicros: by });
	}

	close() {
		this.intent("card", { open: false });
		this.#hide();
	}

	#hide() {
		this.#place = "";
		super.close();
	}

	// Clear of those whom the message is about above all; there it stays while the message goes on.
	#stand(m, nodes) {
		const of = `${m.node} ${m.boot} ${m.n} ${m.copy}`;
		if (of === this.#place) return;
		this.#place = of;
		const ends = nodes.filter(n => n.name === m.from || n.name === m.to);
		this.stand({ x: m.x, y: m.y, r: 26 }, [...nodes, ...ends]);
	}
}

function arrival(m) {
	if (m.held) return "held";
	if (m.waits) return "waits";
	if (m.took >= 0) return `after ${(m.took / 1000).toFixed(1)} ms`;
	return m.left < 0 ? "not known" : `in ${(m.left / 1000).toFixed(1)} ms`;
}

/** handles lists what can be done to a message: {act, text, note, icon, by, why}. */
function handles(view, m) {
	const to = view.nodes.find(n => n.name === m.to);
	const inbox = m.waits && to?.paused ? m.waits : "";
	const stands = m.held || Boolean(m.waits);
	return [
		stands ? { act: "release", text: "Release it", icon: "play", why: inbox,
			note: "It continues; on a cut link it is lost." }
			: { act: "hold", text: "Hold it", icon: "pause",
				note: "It waits until you release it." },
		{ act: "deliver", text: "Deliver it now", icon: "toNow",
			why: inbox || (to?.alive === false ? `${m.to} is down and cannot receive anything.` : ""),
			note: "It arrives at once, even across a cut link." },
		{ act: "delay", text: "Delay it", icon: "late", by: LATER,
			why: stands ? "It is being held; release it first." : "",
			note: "It arrives 50 ms later; others overtake it." },
		{ act: "duplicate", text: "Duplicate it", icon: "copy", note: "A copy is sent along with it." },
		{ act: "drop", text: "Drop it", icon: "kill", note: "Neither side is told." },
	];
}

function show(item, handle) {
	setAttr(item, "data-act", handle.act);
	setAttr(item, "aria-disabled", handle.why ? "true" : null);
	setIcon(item, handle.icon);
	setText(item.querySelector(".text"), handle.text);
	setText(item.querySelector("small"), handle.why || handle.note);
}

define("message-menu", MessageMenu);
