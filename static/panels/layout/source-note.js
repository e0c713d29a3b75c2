// A note in Explore's side column that describes a live cluster or a recording.

import { fill, html, icon, setAttr, setText } from "../../text/html.js";
import { opaque } from "../../text/opaque.js";
import { terminalCommand } from "../help/live-facts.js";
import { define, Panel } from "../panel.js";

const LOOPBACK = /^wss?:\/\/(127\.|localhost\b|\[::1\])/;

/** cutLinks lists the links that are cut, as in "S1 ↔ S2, S3 → S1". @param {View} view */
function cutLinks({ links, nodes }) {
	const cut = links.filter(l => l.cut);
	const name = (/** @type {number} */ id) => nodes.find(n => n.id === id)?.name ?? `S${id}`;
	return cut.flatMap(({ from, to }) => {
		const both = cut.some(l => l.from === to && l.to === from);
		return both && from > to ? [] : [`${name(from)}\u00a0${both ? "↔" : "→"}\u00a0${name(to)}`];
	}).join(", ");
}

class SourceNote extends Panel {
	build() {
		fill(this, html`<p class="real"></p><b class="failover"></b><p class="cuts"></p>
			<p class="expiry">Cuts from this page end when raftarium attach stops.</p><code translate="no"></code>
			<p class="rec"><span>Recording</span> <b class="file-name"></b></p>
			<p class="rules" title="The version of the simulation that made this run"></p>
			<button type="button" class="button watching" aria-haspopup="dialog">${icon("eye")}<span>watching only</span></button>`);
		this.listen("click", ".watching", () => this.intent("token"));
	}

	/** @param {View} view @param {Page} page */
	render(view, page) {
		const { connected, caps, looked, title, uri, lab, rules } = view.source;
		const live = connected && uri.startsWith("ws") && !lab;
		const failover = live ? view.story.failover : "", command = terminalCommand(view);
		const cuts = live ? cutLinks(view) : "", controls = caps.includes("control");
		const invitesActions = caps.includes("kill") || (controls && !cuts);
		const shown = { ".failover": failover, code: command, ".cuts": cuts, ".expiry": cuts && controls,
			".real": live && (looked || (!failover && invitesActions)), ".rec": uri.startsWith("rec:"),
			".rules": rules && page.rules && rules !== page.rules, ".watching": live && !looked && caps.length === 0 };
		this.showOnly(shown);
		setAttr(this, "data-live", live);
		setAttr(this, "hidden", !Object.values(shown).some(Boolean));
		if (this.hidden) return;

		let real = "Real servers: you can break them";
		if (looked) real = title;
		else if (controls) real = "Real servers: you can act on them";
		else if (LOOPBACK.test(uri)) real = "Real servers on this machine: you can break them";
		setText(this.find(".real"), real);
		setText(this.find(".failover"), failover);
		setText(this.find(".cuts"), cuts && `Cut links: ${cuts}`);
		if (this.find("code").textContent !== command) this.find("code").textContent = command;
		setText(this.find(".file-name"), opaque(page.recordings[uri]?.name ?? ""));
		setText(this.find(".rules"), rules ? `version ${rules}` : "");
	}
}

define("source-note", SourceNote);
