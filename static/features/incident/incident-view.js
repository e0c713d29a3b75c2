// What an operator needs in an incident: what is wrong, what happened, and how each server is.

import { clock, section, standing, zone } from "../../text/format.js";
import { element, fill, html, icon, pool, setAttr, setIcon, setText } from "../../text/html.js";
import { define, Panel } from "../../panels/panel.js";
import { axis, curves, slowness } from "./curves.js";
import { incident, second, summary } from "./incident.js";
import { CAUSES, measured, rows } from "./past.js";

/** @import { Row } from "./past.js" */

const NEAR = 48; // CSS pixels from the end within which the list goes on following it

class IncidentView extends Panel {
	/** @type {any} */
	#view = null;
	#follows = true;

	build() {
		this.hidden = true;
		setAttr(this, "role", "region");
		setAttr(this, "aria-label", "Incident");
		fill(this, html`<div class="top"><h2>Incident</h2>
				<button type="button" class="button zone" title="Switch between local time and UTC"></button>
				<a class="metrics" target="_blank" rel="noopener">All metrics ↗</a>
				<button type="button" class="button only-icon close" aria-label="Close">${icon("close")}</button>
			</div>
			<div class="parts">
				<section class="told" tabindex="0" aria-live="polite"><h3></h3><p class="since"></p>
					<div class="before"><p></p><ol></ol></div><p class="helps"></p>
					<ul class="slow" aria-live="off"></ul>
					<p class="summary" aria-live="off"></p></section>
				<section class="past"><h3>What happened</h3><ol tabindex="0"></ol><p class="none"></p></section>
				<section class="servers" tabindex="0"><h3>Servers</h3><p class="legend">A dashed line marks a fault.</p>
					<div></div><p class="none"></p></section>
			</div>`);
		this.listen("click", ".close", () => this.toggle());
		this.listen("click", ".zone", () => this.intent("zone"));
		this.addEventListener("keydown", e => {
			if (e.key !== "Escape") return;
			e.stopPropagation();
			this.toggle();
		});
		const list = this.#one(".past ol");
		list.addEventListener("scroll", () => {
			this.#follows = list.scrollHeight - list.scrollTop - list.clientHeight < NEAR;
		}, { passive: true });
	}

	/** @returns {HTMLElement} */
	#one(/** @type {string} */ selector) { return /** @type {HTMLElement} */ (this.find(selector)); }

	/** toggle opens or closes it. */
	toggle() {
		this.hidden = !this.hidden;
		if (this.hidden) return /** @type {HTMLElement} */ (document.querySelector("#stage")).focus();
		this.#follows = true;
		if (this.#view) this.render(this.#view);
		this.#one(".close").focus({ preventScroll: true });
	}

	get open() { return !this.hidden; }

	render(/** @type {any} */ view) {
		this.#view = view;
		if (!this.hidden && !view.source.epoch) this.hidden = true; // another run is shown
		if (this.hidden) return;
		const { source: { epoch, uri, looked }, time: { at } } = view;
		const told = rows(view).filter(r => r.at <= at);
		setText(this.#one(".zone"), zone.utc ? "UTC" : "local time");
		const link = this.#one(".metrics");
		link.hidden = looked;
		setAttr(link, "href", uri.split("#")[0].replace(/^ws/, "http").replace(/\/?$/, "/metrics"));
		this.#tell(incident(view, told), epoch);
		const slow = slowness(measured(uri), view.nodes.filter((/** @type {any} */ n) => n.alive));
		const lines = pool(this.#one(".slow"), slow.length, () => element(html`<li></li>`));
		slow.forEach((text, i) => setText(lines[i], text));
		setText(this.#one(".summary"), summary(view));
		this.#events(this.#one(".past ol"), told, epoch);
		setText(this.#one(".past .none"), told.length > 0 ? ""
			: "The servers reported no events. They may run an older version.");
		this.#servers(view, told.filter(r => CAUSES.has(r.icon)).map(r => epoch + r.at));
		if (this.#follows) this.#one(".past ol").scrollTop = 1e6;
	}

	#tell(/** @type {ReturnType<typeof incident>} */ { title, since, before, helps }, /** @type {number} */ epoch) {
		setAttr(this.#one(".told"), "data-out", helps !== "" || Boolean(this.#view.visibility?.trouble));
		setText(this.#one(".told h3"), title);
		setText(this.#one(".since"), since);
		setText(this.#one(".helps"), helps);
		setText(this.#one(".before p"), !helps ? "" : before.length > 0 ? "Just before that:"
			: "The servers reported no fault just before that.");
		this.#events(this.#one(".before ol"), before, epoch);
	}

	#events(/** @type {Element} */ list, /** @type {Row[]} */ told, /** @type {number} */ epoch) {
		const items = pool(list, told.length, () => element(html`<li><time></time>${icon("follower")}<b></b>
			<span><span class="text"></span> <small></small></span></li>`));
		told.forEach((row, i) => {
			const [time, , name, what] = items[i].children;
			setText(time, clock(epoch + row.at));
			setIcon(items[i], row.icon);
			setText(name, row.node);
			const text = row.also ? `${row.text} (${row.also} too)` : row.text;
			setText(what.firstElementChild, row.times > 1 ? `${text} ×${row.times}` : text);
			setText(what.lastElementChild, section(row.section));
		});
	}

	#servers(/** @type {any} */ { nodes, source: { uri, looked } }, /** @type {number[]} */ faults) {
		const all = measured(uri), there = nodes.filter((/** @type {any} */ n) => !n.gone);
		const { from, to, x } = axis(all);
		// The newest fault can be later than the newest sample.
		const marks = faults.filter(at => at >= from).map(at => `M${Math.min(100, x(at)).toFixed(1)} -0.05v1.1`).join("");
		this.#one(".legend").hidden = all.length === 0 || marks === "";
		setText(this.#one(".servers .none"), all.length > 0 ? "" : "The servers have not sent any metrics yet.");
		const cards = pool(this.#one(".servers div"), there.length, () => element(html`<article>
			<h4></h4><p class="facts"></p><a target="_blank" rel="noopener">Metrics ↗</a><dl></dl>
			<p class="axis"><time></time><time></time></p></article>`));
		there.forEach((/** @type {any} */ n, /** @type {number} */ i) => {
			const [title, facts, link, list, times] = cards[i].children;
			const of = (/** @type {string} */ name) => n.facts?.find((/** @type {any} */ f) => f.name === name)?.value;
			setText(title, `${n.name}: ${n.notVisible ? n.caption : n.silent ? "silent" : standing(n)}`);
			setAttr(cards[i], "data-down", n.notVisible ? of("Reported by the leader") === "not responding"
				: !n.alive || n.silent);
			setText(facts, [of("Address"), n.alive && of("Process") && `process ${of("Process")}`].filter(Boolean).join(" · "));
			link.hidden = !looked || !of("Address");
			setAttr(link, "href", `http://${of("Address")}/metrics`);
			this.#curves(list, curves(all, n.id), marks);
			times.hidden = list.children.length === 0;
			[from, to].forEach((at, k) => setText(times.children[k], second(at)));
		});
	}

	#curves(/** @type {Element} */ list, /** @type {ReturnType<typeof curves>} */ all,
		/** @type {string} */ marks) {
		const lines = pool(list, all.length, () => element(html`<div><dt></dt><dd><svg viewBox="0 -0.05 100 1.1"
			preserveAspectRatio="none" aria-hidden="true"><path></path><path class="faults"></path></svg></dd><dd class="now"></dd></div>`));
		all.forEach(({ text, hint, now, points }, i) => {
			const [name, , value] = lines[i].children;
			setText(name, text);
			setAttr(lines[i], "title", hint);
			setText(value, now);
			setAttr(lines[i].querySelector(".faults"), "d", marks);
			setAttr(lines[i].querySelector("path"), "d",
				"M" + points.map(([x, y]) => `${x.toFixed(1)} ${(1 - y).toFixed(3)}`).join("L") + "h0");
		});
	}
}

define("incident-view", IncidentView);
