// The nodes side by side, in numbers: what differs from the leader says by how much. Above it how
// many more failures the cluster bears.

import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { leaderOf } from "../../commands/actions.js";
import { grouped, span, standing, termColour, termLap, unresponsive } from "../../text/format.js";
import { opaque } from "../../text/opaque.js";

const NAME = 96;  // CSS pixels of a variable's name
const WIDE = 82;   // and of any other column, at least
const DIGIT = 9.5; // and of a digit in an index, with its share of the spaces
const SERVER = 64; // and of a server's name
const STATES = { probe: "probing", replicate: "streaming", snapshot: "snapshot" };

const SENTENCES = ["Not visible from here", "To see it"]; // facts that are shown above the table

const unreported = (n, key) => n.notVisible && !n[key];
const number = (n, key) => (n.known && !unreported(n, key) ? grouped(n[key]) : "?");
const told = (n, key) => (n.untold ? "?" : number(n, key));
const named = (nodes, id) => nodes.find(o => o.id === id)?.name ?? (id ? "S" + id : "–");
// A follower has no value if the engine does not report the leader's progress for it.
const noProgress = n => (n.member && n.leader && n.role !== "leader" ? "?" : "–");
/**
 * Says how the leader replicates to a server. The leader keeps its last state for one that does not reply.
 * @param {any} n the server
 * @param {any} view
 * @returns {string}
 */
function replication(n, view) {
	if (!n.seen?.state) return noProgress(n);
	const ends = [n.id, view.group.leader];
	const cut = view.links.some(l => (l.cut || l.clog) && ends.includes(l.from) && ends.includes(l.to));
	return !n.alive || n.paused || n.silent || cut ? "unreachable" : STATES[n.seen.state] ?? n.seen.state;
}
// The lab and polled clusters do not report disks. A missing vote there usually means "unknown".
const inferred = source => source.engine === "lab" || source.looked;

/** Each variable: its name, what a node has, and the number that is held against the leader's. */
export const VARIABLES = [
	{ name: "Role", alwaysKnown: true, text: n => (n.notVisible && !n.known ? "not visible" : standing(n)),
		title: n => n.notVisible ?? n.down },
	{ name: "Follows", text: (n, nodes) => (unresponsive(n) ? "?" : n.role === "leader" ? "itself"
		: named(nodes, n.member === false ? 0 : n.leader)),
		hint: "The leader that it follows" },
	{ name: "Term", text: n => number(n, "term"), of: n => n.term, term: n => n.term },
	{ name: "Voted for", text: (n, nodes, source) => (n.notVisible || !n.votedFor && inferred(source) ? "?"
		: named(nodes, n.votedFor)) },
	{ name: "Committed", text: n => told(n, "commitIndex"), of: n => (n.untold ? NaN : n.commitIndex) },
	{ name: "Applied", text: n => (n.notVisible ? "?" : told(n, "lastApplied")),
		of: n => (n.untold || n.notVisible ? NaN : n.lastApplied) },
	{ name: "Last entry", text: n => number(n, "lastIndex"), of: n => (unreported(n, "lastIndex") ? NaN : n.lastIndex) },
	{ name: "Last term", text: n => (n.lastIndex === 0 ? "–" : n.lastTerm > 0 ? number(n, "lastTerm") : "?"),
		of: n => (n.lastIndex > 0 && n.lastTerm === 0 ? NaN : n.lastTerm), // it may not be known
		hint: "The term of the last entry" },
	{ name: "Saved up to", text: n => number(n, "savedIndex"),
		of: n => (unreported(n, "savedIndex") ? NaN : n.savedIndex), when: (_, source) => !inferred(source) },
	{ name: "Snapshot", text: n => (n.snapshotIndex > 0 ? "1–" + grouped(n.snapshotIndex) : "–") },
	{ name: "Match index", text: n => (n.seen ? grouped(n.seen.match) : noProgress(n)),
		hint: "The last entry that the leader knows it has saved" },
	{ name: "Next index", text: n => (n.seen?.next ? grouped(n.seen.next) : noProgress(n)),
		hint: "The next entry that the leader will send it" },
	{ name: "Replication", text: (n, nodes, source, view) => replication(n, view),
		hint: "How the leader is replicating to it" },
	{ name: "Clock", text: n => (n.skewMicros ? (n.skewMicros > 0 ? "+" : "−")
		+ span(Math.abs(n.skewMicros)) : n.drift ? n.drift + " ppm" : "correct"),
		when: nodes => nodes.some(n => n.skewMicros || n.drift) },
	{ name: "Lease", text: n => (n.leaseMicros ? span(n.leaseMicros) : n.leaseMicros === 0 ? "expired" : "–"),
		when: nodes => nodes.some(n => n.leaseMicros >= 0),
		hint: "How long it may answer reads without asking the others" },
	{ name: "Disk", text: n => (n.diskMicros ? "+" + span(n.diskMicros) : "normal"),
		when: nodes => nodes.some(n => n.diskMicros) },
	{ name: "Store", text: n => n.store || "–" },
];

const DATA_FACTS = ["Name", "Address", "Version"]; // their values are never translated

/** factsOf makes a variable of each thing that nodes say of themselves beside Raft. */
function factsOf(nodes) {
	const names = new Set(nodes.flatMap(n => (n.facts ?? []).map(f => f.name)));
	const of = (node, name) => {
		const value = node.facts?.find(f => f.name === name)?.value ?? "–";
		return DATA_FACTS.includes(name) ? opaque(value) : value;
	};
	for (const name of SENTENCES) names.delete(name);
	return [...names].map(name => ({ name, fact: true, text: n => of(n, name), title: n => of(n, name) }));
}

/** differs says how a node's value is not the leader's: "", "−3" or "≠". */
export function differs(variable, node, leader) {
	if (!leader || !node.known || node.id === leader.id || !variable.of) return "";
	const by = variable.of(node) - variable.of(leader);
	if (by === 0 || Number.isNaN(by)) return "";
	return (by > 0 ? "+" : "−") + grouped(Math.abs(by));
}

class NodeTable extends Panel {
	#view = null;
	#turned = null; // what somebody has chosen; null for what fits
	#width = 480;

	build() {
		fill(this, html`
			<p class="bears"><b></b><span></span></p><div class="not-visible"></div>
			<div class="scroll" tabindex="0" role="region" aria-label="Servers and their variables"
				><table class="values"><thead></thead><tbody></tbody></table></div>
			<div class="foot"><p class="group"></p><button type="button" class="turn">swap rows and columns</button>
			</div>`);
		this.listen("click", ".name", b => this.intent("select", { node: Number(b.dataset.node) }));
		this.listen("click", ".more", b => this.intent("menu", { node: Number(b.dataset.node) }));
		this.listen("click", ".turn", () => {
			this.#turned = !this.#upright();
			this.render(this.#view);
		});
		new ResizeObserver(() => {
			const width = this.clientWidth;
			if (width === 0 || width === this.#width) return;
			this.#width = width;
			if (this.#view) this.render(this.#view);
		}).observe(this);
	}

	// A column is wide enough for the longest index, which has 14 or 15 digits after a restore.
	#columnWidth() {
		const last = Math.max(0, ...this.#view.nodes.map(n => n.lastIndex ?? 0));
		return Math.max(WIDE, DIGIT * String(last).length + 16);
	}

	// Upright is a column for each node, while there is room for them.
	#upright() {
		if (!this.#view) return true;
		const fits = NAME + this.#columnWidth() * this.#view.nodes.length <= this.#width;
		return this.#turned ?? fits;
	}

	render(view) {
		this.#view = view;
		const { nodes, bears, group } = view;
		const { text, index } = group;
		const by = index > 0 ? `, by entry ${grouped(index)}` : "";
		setText(this.find(".group"), text && `Members: ${text}${by}.`);
		this.#bears(bears);
		const reasons = nodes.filter(n => n.notVisible && n.member);
		const lines = pool(this.find(".not-visible"), reasons.length, () => element(html`<p></p>`));
		reasons.forEach((n, i) => setText(lines[i], n.notVisible));
		const facts = factsOf(nodes);
		const variables = [...facts.splice(0, 1), ...VARIABLES.filter(v => !v.when || v.when(nodes, view.source)),
			...facts]; // the first is what they are called elsewhere
		const leader = view.group.outdated ? undefined : leaderOf(view);
		const upright = this.#upright();
		if (this.find(".values").dataset.upright !== String(upright)) this.#clear(upright);
		const [across, down] = upright ? [nodes, variables] : [variables, nodes];
		const head = pool(this.find(".values thead"), 1, () => document.createElement("tr"))[0];
		const tops = pool(head, across.length + 1, () => element(html`<th scope="col"></th>`));
		across.forEach((of, i) => this.#title(tops[i + 1], of, leader));
		const rows = pool(this.find(".values tbody"), down.length, () => element(html`<tr>
			<th scope="row"></th></tr>`));
		down.forEach((of, i) => {
			const row = rows[i];
			this.#title(row.firstElementChild, of, leader);
			while (row.children.length > across.length + 1) row.lastElementChild.remove();
			while (row.children.length <= across.length) row.append(newCell());
			across.forEach((other, j) => {
				const [node, variable] = upright ? [other, of] : [of, other];
				this.#cell(row.children[j + 1], node, variable, leader, nodes);
			});
		});
		if (!upright) this.#wrapColumns([head, ...rows], nodes);
	}

	// Columns that do not fit continue below, where the style sheet repeats the servers' names.
	#wrapColumns(rows, nodes) {
		const columns = Math.max(1, Math.floor((this.#width - SERVER) / this.#columnWidth()));
		rows.forEach((row, i) => [...row.children].slice(1).forEach((cell, j) => {
			cell.style.gridArea = `${Math.floor(j / columns) * rows.length + i + 1} / ${j % columns + 2}`;
			setAttr(cell, "data-server", i > 0 && j > 0 && j % columns === 0 ? nodes[i - 1].name : null);
		}));
	}

	// Turned, every cell is another one.
	#clear(upright) {
		const table = this.find(".values");
		table.dataset.upright = upright;
		for (const part of table.children) part.replaceChildren();
	}

	#bears({ more, least, unknown, text }) {
		const p = this.find(".bears");
		setAttr(p, "data-more", unknown ? null : Math.min(2, more));
		setText(p.firstElementChild, unknown ? "?" : more < 0 ? "✗" : more + (least ? "+" : ""));
		setText(p.lastElementChild, text);
	}

	#title(cell, of, leader) {
		if (!of.id) {
			setText(cell, of.name);
			setAttr(cell, "title", of.hint ?? null);
			for (const name of ["data-leader", "data-down", "data-selected"]) setAttr(cell, name, null);
			return;
		}
		if (!cell.querySelector(".name")) {
			fill(cell, html`<button type="button" class="name"></button><button type="button"
				class="more">${icon("more")}</button>`);
		}
		const [name, more] = cell.children;
		for (const button of [name, more]) setAttr(button, "data-node", of.id);
		setText(name, of.name);
		setAttr(more, "aria-label", of.name + ": menu");
		this.#node(cell, of, leader);
	}

	#node(cell, n, leader) {
		setAttr(cell, "data-leader", n.id === leader?.id);
		setAttr(cell, "data-down", !n.alive || !n.known || unresponsive(n) || n.member === false);
		setAttr(cell, "data-selected", Boolean(n.selected));
	}

	#cell(cell, node, variable, leader, nodes) {
		this.#node(cell, node, leader);
		const [value, by] = cell.children;
		setText(value, node.known || variable.alwaysKnown || variable.fact && node.notVisible
			? variable.text(node, nodes, this.#view.source, this.#view) : "?");
		const term = variable.term?.(node) ?? 0;
		setAttr(value, "data-t", term ? termColour(term) : null);
		setAttr(value, "data-lap", term ? termLap(term) : null);
		const how = differs(variable, node, leader);
		setAttr(cell, "data-differs", how !== "");
		setText(by, how);
		setAttr(cell, "title", variable.title?.(node) || (how ? `Difference from the leader: ${how}` : null));
	}
}

const newCell = () => element(html`<td><span></span><small></small></td>`);

define("node-table", NodeTable);
