// The card of a link, or of all of a server: how it treats messages, one way or both.

import { Card } from "../card.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { define } from "../panel.js";
import { lacking } from "../../commands/actions.js";

const PLAIN = { delayMicros: 8000, jitterMicros: 4000, loss: 0, duplicate: 0, reorder: 0,
	clog: false, cut: false };

// How an address says it: the key, and how much one of it is.
const IN_ADDRESS = [["delayMicros", "delay", 1000], ["jitterMicros", "jitter", 1000],
	["loss", "loss", 1], ["duplicate", "duplicate", 1], ["reorder", "reorder", 1]];

// What can be switched on by itself; what it sets, and how one sees that it is on.
const FAULTS = [
	{ name: "slow", text: "Slow", note: "100 ms more each way", set: { delayMicros: 100000 }, adds: true },
	{ name: "jitter", text: "Jitter", note: "up to 80 ms more, at random",
		set: { jitterMicros: 80000 } },
	{ name: "loss", text: "Lossy", note: "one message in four is lost", set: { loss: 250000 } },
	{ name: "duplicate", text: "Duplicates", note: "one in three arrives twice",
		set: { duplicate: 333333 } },
	{ name: "reorder", text: "Out of order", note: "one in three is overtaken",
		set: { reorder: 333333 } },
	{ name: "clog", text: "Clogged", note: "messages wait until it is cleared", set: { clog: true } },
	{ name: "cut", text: "Cut", note: "no message arrives", set: { cut: true } },
];
const WAYS = ["both", "to", "back"];

const ALL = 0; // as the other end: whoever there is

class LinkMenu extends Card {
	#ends = null; // the two nodes; the second may be ALL
	#way = "both";
	#view = null;

	build() {
		super.build();
		fill(this, html`
			<header><b class="name"></b><span class="pick"><select aria-label="The other end"></select></span>
				<button type="button" class="close" aria-label="Close">${icon("close")}</button></header>
			<div class="segments ways" role="group" aria-label="Direction">${WAYS.map(w => html`
				<button type="button" data-way="${w}"></button>`)}</div>
			<div class="items"></div>
			<p class="shared"></p>
			<button type="button" class="because">Explain</button>`);
		this.listen("click", "[data-way]", b => {
			this.#way = b.dataset.way;
			this.render(this.#view);
		});
		this.listen("click", ".items button", b => this.#toggle(b));
		this.listen("click", ".because", () => this.#because());
		this.listen("change", "select", s => {
			this.#ends[1] = Number(s.value);
			this.render(this.#view);
		});
	}

	/** show opens the card of the link between two nodes; keyboard gives it the focus. */
	show(a, b, view, keyboard = false) {
		this.#ends = [a, b];
		this.#way = "both";
		this.enter(keyboard ? this.find("select") : null);
		this.render(view);
	}

	render(view) {
		this.#view = view;
		if (!this.open) return;
		const there = view.nodes.filter(n => !n.gone);
		const a = there.find(n => n.id === this.#ends[0]);
		const others = there.filter(n => n !== a);
		const b = others.find(n => n.id === this.#ends[1]);
		if (!a || others.length === 0 || !b && this.#ends[1] !== ALL) return this.close();
		this.#choice(a, others);
		const to = b?.name ?? "others";
		const ways = { both: "both ways", to: `${a.name} → ${to}`, back: `${to} → ${a.name}` };
		for (const button of this.querySelectorAll("[data-way]")) {
			setText(button, ways[button.dataset.way]);
			setAttr(button, "aria-pressed", String(button.dataset.way === this.#way));
		}
		this.#faults(view);
		this.#stand(a, b ?? a);
	}

	#choice(a, others) {
		setText(this.find(".name"), `${a.name} –`);
		const select = this.find("select");
		const ends = [...others, { id: ALL, name: "all others" }];
		const options = pool(select, ends.length, () => element(html`<option></option>`));
		ends.forEach(({ id, name }, i) => {
			setAttr(options[i], "value", id);
			setText(options[i], name);
		});
		select.value = this.#ends[1];
	}

	#faults(view) {
		const now = this.#directions().map(([from, to]) => this.#link(from, to));
		const items = pool(this.find(".items"), FAULTS.length, () => element(html`
			<button type="button" role="menuitemcheckbox"><span class="text"></span>
				<small></small></button>`));
		FAULTS.forEach((fault, i) => {
			const why = lacking(view, fault.name === "cut" ? "cut" : "link");
			setAttr(items[i], "data-name", fault.name);
			setAttr(items[i], "aria-checked", String(now.every(l => isOn(this.#values(fault), l))));
			setAttr(items[i], "aria-disabled", why ? "true" : null);
			setText(items[i].querySelector(".text"), fault.text);
			setText(items[i].querySelector("small"), fault.note);
		});
		setText(this.find(".shared"), lacking(view, "link"));
	}

	// What was done to the link last.
	#because() {
		const [a, b] = this.#ends.map(id => this.#view.nodes.find(n => n.id === id)?.name ?? "");
		this.intent("because", { of: `${a} ${b}`, signs: ["cut", "heal"] });
	}

	#directions() {
		const [a, b] = this.#ends;
		const others = b !== ALL ? [b]
			: this.#view.nodes.filter(n => n.id !== a && !n.gone).map(n => n.id);
		const [to, back] = [others.map(n => [a, n]), others.map(n => [n, a])];
		return { both: [...to, ...back], to, back }[this.#way];
	}

	// What the source has not told of is as the simulation began.
	#link(from, to) {
		return { ...this.#begun(),
			...this.#view.links.find(l => l.from === from && l.to === to) };
	}

	#begun() {
		const query = new URLSearchParams(this.#view.source.uri.replace(/^sim:/, ""));
		const said = IN_ADDRESS.filter(([, key]) => query.has(key));
		const link = { ...PLAIN, ...Object.fromEntries(said.map(([name, key, unit]) =>
			[name, unit * Number(query.get(key))])) };
		const { roundTripMicros, lossPpm = link.loss } = this.#view.settings ?? {};
		if (roundTripMicros && roundTripMicros !== 2 * link.delayMicros + link.jitterMicros) {
			link.delayMicros = Math.floor(roundTripMicros * 2 / 5); // as in trace.SettingChanged.Link
			link.jitterMicros = roundTripMicros - 2 * link.delayMicros;
		}
		return { ...link, loss: lossPpm };
	}

	// #values returns the link settings of a fault. A delay adds to that of the simulation's settings.
	#values({ set, adds }) {
		return adds ? { delayMicros: this.#begun().delayMicros + set.delayMicros } : set;
	}

	#toggle(button) {
		if (button.getAttribute("aria-disabled")) return;
		const fault = FAULTS.find(f => f.name === button.dataset.name);
		const on = button.getAttribute("aria-checked") === "true";
		if (fault.name === "cut") return this.#cut(on);
		for (const [from, to] of this.#directions()) {
			const { clog, cut, ...rest } = this.#link(from, to);
			const begun = this.#begun();
			const set = on ? Object.fromEntries(Object.keys(fault.set).map(k => [k, begun[k]]))
				: this.#values(fault);
			this.intent("link", { ...rest, clog, cut, from, to, ...set });
		}
	}

	#cut(on) {
		const both = this.#way === "both";
		for (const [from, to] of this.#directions()) {
			if (!both || from === this.#ends[0]) this.intent(on ? "heal" : "cut", { from, to, both });
		}
	}

	#stand(a, b) {
		const middle = { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2, r: 0 };
		const seen = [...this.#view.nodes, a, b]; // its own ends above all
		this.stand(middle, seen);
	}
}

const isOn = (values, link) => Object.entries(values).every(([k, v]) =>
	(typeof v === "boolean" ? link[k] === v : link[k] >= v));

define("link-menu", LinkMenu);
