// The tray of servers: who votes, who learns, and what it takes to agree; to add, promote, remove.

import { Card } from "../../panels/card.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { define } from "../../panels/panel.js";
import { actions, nextId, votersOf } from "../../commands/actions.js";
import { termColour, termLap, unresponsive } from "../../text/format.js";

class ServerTray extends Card {
	#view = null;
	// A server keeps its row until the tray closes. Otherwise the next server's Remove would take its place.
	#listed = new Set();

	build() {
		super.build();
		setAttr(this, "role", "dialog");
		setAttr(this, "aria-labelledby", "server-tray-title");
		fill(this, html`
			<header><b id="server-tray-title">Members</b>
				<button type="button" class="close" aria-label="Close">${icon("close")}</button></header>
			<div class="new">
				<button type="button" class="button" data-add="vote"></button>
				<button type="button" class="button" data-add="learn"></button></div>
			<ul class="servers" aria-label="Servers"></ul>
			<p class="quorum" role="status"></p>
			<p class="why"></p>`);
		this.listen("click", "[data-add]", b => this.#add(b));
		this.listen("click", "[data-do]", b => this.#change(b));
	}

	toggle() {
		if (this.open) return this.close();
		this.enter();
		this.#listed.clear();
		if (this.#view) this.render(this.#view);
	}

	render(view) {
		this.#view = view;
		if (!this.open) return;
		setText(this.find(".quorum"), agreement(view));
		const nodes = view.nodes.filter(n => !n.gone || this.#listed.has(n.id));
		for (const n of nodes) this.#listed.add(n.id);
		const rows = pool(this.find(".servers"), nodes.length, () => element(html`
			<li><b class="chip"></b><span class="what"><span></span> <span></span></span>
				<button type="button" class="button" data-do></button>
				<button type="button" class="button" data-do></button></li>`));
		nodes.forEach((n, i) => this.#row(rows[i], n, view));
		const why = actions(view, nodes[0] ?? { id: 0, name: "" }).find(a => a.type === "add")?.why ?? "";
		const next = "S" + nextId(view);
		for (const [kind, text] of [["vote", `Add ${next} as a voter`], ["learn", `Add ${next} as a learner`]]) {
			const button = this.find(`[data-add=${kind}]`);
			setText(button, text);
			setAttr(button, "aria-disabled", why ? "true" : null);
		}
		setText(this.find(".why"), why);
	}

	#row(row, n, view) {
		const chip = row.querySelector(".chip");
		setText(chip, n.name);
		setAttr(chip, "data-t", termColour(n.term));
		setAttr(chip, "data-lap", termLap(n.term));
		const lines = standing(n, view);
		row.querySelectorAll(".what > span").forEach((line, i) => setText(line, lines[i] ?? ""));
		const all = changes(n, view);
		const doings = [all.find(d => d.type !== "remove"), all.find(d => d.type === "remove")];
		[...row.querySelectorAll("[data-do]")].forEach((button, i) => {
			const doing = doings[i];
			button.style.visibility = doing ? "" : "hidden"; // it keeps its space
			if (!doing) return;
			setText(button, doing.text);
			setAttr(button, "aria-label", doing.label);
			setAttr(button, "title", doing.why || doing.note);
			setAttr(button, "aria-disabled", doing.why ? "true" : null);
			setAttr(button, "data-node", n.id);
			setAttr(button, "data-do", doing.type);
		});
	}

	#add(button) {
		if (button.getAttribute("aria-disabled")) return this.intent("say", { text: this.find(".why").textContent });
		this.intent("change", { [button.dataset.add]: [nextId(this.#view)] });
	}

	#change(button) {
		const n = this.#view.nodes.find(x => x.id === Number(button.dataset.node));
		const doing = n && changes(n, this.#view).find(d => d.type === button.dataset.do);
		if (!doing) return;
		if (doing.why) return this.intent("say", { text: doing.why });
		this.intent("change", doing.intent);
	}
}

/** agreement says how many voters must agree. */
export function agreement(view) {
	const { outgoing } = view.group.config;
	const of = votersOf(view).length;
	if (outgoing.length > 0) {
		return `Membership is changing: ${view.group.oldMajority} of the ${outgoing.length} old voters and `
			+ `${view.group.majority} of the ${of} new voters must agree until the change is committed.`;
	}
	return of === 1 ? "Only one server votes." : `${of} servers vote; a majority is ${view.group.majority}.`;
}

function standing(n, view) {
	const { voters, outgoing, learners } = view.group.config;
	const index = `log up to ${n.lastIndex}`;
	if (n.gone) return ["not a member", index];
	if (n.notVisible) return [n.caption];
	if (unresponsive(n)) return ["not responding"];
	if (!n.alive) return [voters.includes(n.id) ? "down, its vote is missing" : "down"];
	if (n.paused) return ["paused", index];
	if (outgoing.includes(n.id) && !voters.includes(n.id)) return ["leaving", index];
	if (outgoing.length > 0 && !outgoing.includes(n.id) && voters.includes(n.id)) return ["joining", index];
	if (learners.includes(n.id)) return ["learner", index];
	if (voters.length > 0 && !voters.includes(n.id)) return ["not a member", index];
	return n.role === "leader" ? ["leader", index] : ["voter", index];
}

/** changes lists what the members' change can do about a server. */
function changes(n, view) {
	const list = actions(view, n);
	const known = { promote: "Promote", remove: "Remove" };
	const doings = list.filter(a => known[a.type] && !(a.type === "remove" && n.member === false))
		.map(a => ({ type: a.type, text: known[a.type], label: a.text, why: a.why, note: a.note,
			intent: withoutType(a.intent) }));
	const votes = votersOf(view).includes(n.id);
	if (votes && view.group.config.voters.length > 1) {
		doings.unshift({ type: "demote", text: "Demote", label: `Make ${n.name} a learner`,
			why: list.find(a => a.type === "add").why, note: "It loses its vote.",
			intent: { learn: [n.id] } });
	}
	return doings;
}

const withoutType = ({ type, ...rest }) => rest;

define("server-tray", ServerTray);
