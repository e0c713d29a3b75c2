// The incident view for operators: the current outage, recent events, and each server's metrics.

import { credentialFor } from "../../addresses/keys.js";
import { openLayer } from "../../commands/escape.js";
import { second, section, standing, zone } from "../../text/format.js";
import { element, fill, html, icon, pool, setAttr, setIcon, setText } from "../../text/html.js";
import { opaque } from "../../text/opaque.js";
import { define, Panel } from "../../panels/panel.js";
import { reachText, rowText } from "../../panels/events/rows.js";
import { axis, curves } from "./curves.js";
import { incident } from "./incident.js";
import { measured } from "./metrics.js";

/** @import { Row } from "../../panels/events/rows.js" */

const FOLLOW_PIXELS = 48; // the list auto-scrolls while it is this close to its end

class IncidentView extends Panel {
	/** @type {View | null} */
	#view = null;
	#autoScroll = true;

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
					<p class="summary" aria-live="off"></p></section>
				<section class="past"><h3>What happened</h3><ol tabindex="0"></ol><p class="none"></p></section>
				<section class="servers" tabindex="0"><h3>Servers</h3><p class="legend">A vertical line marks a fault.</p>
					<div></div><p class="none"></p></section>
			</div>`);
		this.listen("click", ".close", () => this.toggle());
		this.listen("click", ".zone", () => this.intent("zone"));
		const list = this.#element(".past ol");
		list.addEventListener("scroll", () => {
			this.#autoScroll = list.scrollHeight - list.scrollTop - list.clientHeight < FOLLOW_PIXELS;
		}, { passive: true });
	}

	/** @returns {HTMLElement} */
	#element(/** @type {string} */ selector) { return /** @type {HTMLElement} */ (this.find(selector)); }

	/** toggle opens or closes the incident view. */
	toggle() {
		this.hidden = !this.hidden;
		if (this.hidden) return /** @type {HTMLElement} */ (document.querySelector("#stage")).focus();
		openLayer(this, () => this.toggle());
		this.#autoScroll = true;
		if (this.#view) this.render(this.#view);
		this.#element(".close").focus({ preventScroll: true });
	}

	get open() { return !this.hidden; }

	render(/** @type {View} */ view) {
		this.#view = view;
		// Close the incident view if the source is no longer a live cluster.
		if (!this.hidden && !view.source.epoch) this.hidden = true;
		if (this.hidden) return;
		const { epoch, uri, looked } = view.source;
		const events = (view.events.episodes ?? []).filter(row => row.episode);
		setText(this.#element(".zone"), zone.utc ? "UTC" : "local time");
		const link = this.#element(".metrics");
		link.hidden = looked || credentialFor(uri) !== ""; // a link cannot present a credential
		setAttr(link, "href", uri.split("#")[0].replace(/^ws/, "http").replace(/\/?$/, "/metrics"));
		this.#showStatus(incident(view), epoch);
		this.#events(this.#element(".past ol"), events, epoch);
		setText(this.#element(".past .none"), events.length > 0 ? reachText(view)
			: "The servers reported no events.");
		this.#servers(view, events.filter(r => r.fault).map(r => epoch + r.at));
		if (this.#autoScroll) this.#element(".past ol").scrollTop = 1e6;
	}

	#showStatus(/** @type {ReturnType<typeof incident>} */ { title, text, trouble, health, began, before, summary },
		/** @type {number} */ epoch) {
		setAttr(this.#element(".told"), "data-out", trouble);
		setAttr(this.#element(".told"), "data-health", health);
		setText(this.#element(".told h3"), title);
		setText(this.#element(".since"), began);
		setText(this.#element(".helps"), text);
		setText(this.#element(".summary"), summary);
		const introduction = before.length > 0 ? "The last faults before that:"
			: "The servers reported no fault just before that.";
		setText(this.#element(".before p"), began ? introduction : "");
		this.#events(this.#element(".before ol"), before, epoch);
	}

	#events(/** @type {Element} */ list, /** @type {Row[]} */ events, /** @type {number} */ epoch) {
		const items = pool(list, events.length, () => element(html`<li><time></time>${icon("follower")}
			<span><b></b> <span class="text"></span> <small></small></span></li>`));
		events.forEach((row, i) => {
			const [time, , what] = items[i].children, [title, text, source] = what.children;
			setText(time, second(epoch + row.at));
			setIcon(items[i], row.icon);
			setText(title, row.title || row.node);
			setText(text, rowText(row));
			setText(source, section(row.section));
		});
	}

	#servers(/** @type {any} */ { nodes, service, time, source: { uri, looked, epoch } }, /** @type {number[]} */ faults) {
		const all = measured(uri), members = nodes.filter((/** @type {any} */ n) => !n.gone);
		const { from, to, x } = axis(all);
		const now = service.unknownSince === undefined ? epoch + time.at : Infinity;
		// The newest fault can be later than the newest metric sample, so clamp its mark to the
		// chart.
		const marks = faults.filter(at => at >= from).map(at => `M${Math.min(100, x(at)).toFixed(1)} -0.05v1.1`).join("");
		this.#element(".legend").hidden = all.length === 0 || marks === "";
		setText(this.#element(".servers .none"), all.length > 0 ? "" : "The servers have not sent any metrics yet.");
		const cards = pool(this.#element(".servers div"), members.length, () => element(html`<article>
			<h4></h4><p class="facts"></p><a target="_blank" rel="noopener">Metrics ↗</a><dl></dl>
			<p class="axis"><time></time><time></time></p></article>`));
		members.forEach((/** @type {any} */ n, /** @type {number} */ i) => {
			const [title, facts, link, list, times] = cards[i].children;
			const of = (/** @type {string} */ name) => n.facts?.find((/** @type {any} */ f) => f.name === name)?.value;
			setText(title, `${n.name}: ${n.notVisible ? n.caption : standing(n)}`);
			setAttr(cards[i], "data-down", n.notVisible ? n.reportedDown : !n.alive || n.silent);
			setText(facts, [opaque(of("Address")), n.alive && !n.silent && of("Process") && `process ${of("Process")}`].filter(Boolean).join(" · "));
			link.hidden = !looked || !of("Address");
			setAttr(link, "href", `http://${of("Address")}/metrics`);
			this.#curves(list, curves(all, n.id, n.lag, now), marks);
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
