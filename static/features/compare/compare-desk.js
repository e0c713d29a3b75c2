// Two runs side by side, each in a frame of its own: one clock for both, and where they differ. It
// speaks to them by the page's public API, and rings the nodes that stand differently.

import { guardRangeInputs } from "../../panels/sliders.js";
import { element, fill, html, icon, pool, setAttr, setIcon, setText } from "../../text/html.js";
import { stepAt } from "../../panels/help/tour-progress.js";
import { speed, time } from "../../text/format.js";
import { LOOKS, mannered } from "../../addresses/uri.js";
import { isFreedSpace, watchClicks } from "../../commands/clicked.js";
import { labels } from "./choices.js";
import { tourNamed } from "../scenarios/library.js";

const OFTEN = 100;   // milliseconds between two looks at both runs
const PARTED = 4;    // looks after which it is no matter of one being a little ahead
const APART = 15000; // microseconds of a run that one may be ahead of the other at real time
const PACES = [1 / 100, 1 / 30, 1 / 10, 1 / 3, 1, 3];
const PARTS = ["role", "term", "votedFor", "lastIndex", "commitIndex", "alive"];
const STANDING = ["role", "term", "alive"]; // who differs in one of these is ringed

/** The keys that compare= may set for the second run. */
const OWN = ["preVote", "checkQuorum", "leaseReads", "engine", "bug", "scenario", "run", "seed", "nodes"];

/** When the difference is to be seen, by what the second run has of its own. */
const WATCH = {
	preVote: "The difference shows when a server is cut off and reconnected: without pre-vote it "
		+ "returns with a higher term, and the leader steps down.",
	checkQuorum: "The difference shows when a leader is cut off: without CheckQuorum it does not "
		+ "step down.",
	leaseReads: "The difference shows when clients read: with a lease the leader answers at once.",
	engine: "Both are safe. etcd’s leader announces a commit at once; Raftarium’s waits for its next "
		+ "message.",
	scenario: "The difference shows at the end, where the bug breaks a promise of Raft.",
};
/** Lessons that show the difference, each with the setting that it does not have. */
const SHOWN_IN = { preVote: ["returning", "preVote=off"], checkQuorum: ["check-quorum", "checkQuorum=off"],
	leaseReads: ["read", "leaseReads=on"] };
const SAME = "The same faults at the same moments. An outline marks servers that differ.";
const PARTED_WAYS = "Two branches of one run. An outline marks servers that differ.";

/** both reads the addresses of the two runs, and what there is to see. */
export function both(search) {
	const first = new URLSearchParams(search);
	const own = new URLSearchParams(first.get("compare"));
	first.delete("compare");
	const second = new URLSearchParams(first);
	for (const [key, value] of own) {
		if (value) second.set(key, value);
		else second.delete(key);
	}
	if (first.has("run") && !own.has("run")) second.set("varied", "1");
	const watch = WATCH[[...own.keys()].find(key => WATCH[key])] ?? "";
	const [scenario, compare] = SHOWN_IN[[...own.keys()].find(key => SHOWN_IN[key])] ?? [];
	const better = scenario && first.get("scenario") !== scenario
		? mannered("?" + new URLSearchParams({ scenario, compare }), search, LOOKS) : "";
	const from = Number(own.get("from")) || 0; // where two branches part
	second.delete("from");
	return { first: "?" + first, second: "?" + second, watch, better, from,
		differs: OWN.some(key => own.has(key)), branches: own.has("run") };
}

/** lay replaces the page by both runs. */
export async function lay() {
	const { first, second, differs, watch, better, from, branches } = both(location.search);
	const main = document.createElement("main");
	main.className = "compare-desk";
	if (!differs) return nothing(main, first);
	fill(main, html`<header><a class="back-to-run" href="${first}">Back to the run</a><h1></h1>
			<p class="watch">${branches ? PARTED_WAYS : SAME} <b>${watch}</b>${better && html`
				<a href="${better}">Show a run in which it matters</a>`}</p>
			<p class="caption" aria-live="polite"></p></header>
		<section class="one"><h2>First run</h2><p class="leads"></p></section>
		<section class="two"><h2>Second run</h2><p class="leads"></p></section>
		<footer><div class="row" role="group" aria-label="Time">
			<button type="button" class="button only-icon back" title="Go to the start"
				aria-label="Go to the start">${icon("restart")}</button>
			<button type="button" class="button only-icon filled play">${icon("play")}</button>
			<input type="range" min="0" value="0" aria-label="Time"><output></output>
			<select aria-label="Speed">${PACES.map(v =>
				html`<option value="${v}">${speed(v)}</option>`)}</select></div>
			<p class="verdict" role="status"></p>
			<table><thead></thead><tbody></tbody></table></footer>`);
	document.body.replaceChildren(...document.querySelectorAll(".sprite, page-header"), main);
	document.documentElement.dataset.ready = "";
	const runs = await Promise.all([shown(main.querySelector(".one"), first),
		shown(main.querySelector(".two"), second)]);
	if (!label(main, [first, second], branches)) {
		setText(main.querySelector(".watch"), "Both runs have the same settings, so they will not differ.");
	}
	const name = new URLSearchParams(first).get("scenario") ?? "";
	const tour = await tourNamed(name).catch(() => null);
	const title = tour ? tour.title : "Side by side";
	document.title = `${title} – Raftarium`;
	setText(main.querySelector("h1"), title);
	new Desk(main, runs, tour, from).begin();
}

/** label heads each half with the settings that it really runs with; false if nothing differs. */
function label(main, queries, branches) {
	const frames = [...main.querySelectorAll("iframe")];
	const own = labels(queries.map((query, i) =>
		({ query, settings: frames[i].contentWindow.raftariumPage.settings() })));
	if (branches) ["This branch", "The other branch"].forEach((name, i) => own[i].unshift(name));
	const lessons = new Set(queries.map(query => new URLSearchParams(query).get("scenario")));
	if (own[0].length === 0) return lessons.size > 1;
	main.querySelectorAll("h2").forEach((heading, i) => {
		fill(heading, html`${own[i].map((text, k) => html`${k > 0 && " · "}<span>${text}</span>`)}`);
		frames[i].title = heading.textContent;
	});
	return true;
}

// An address that names nothing that could be different is told what it may name.
function nothing(main, first) {
	fill(main, html`<header><a class="back-to-run" href="${first}">Back to the run</a>
		<h1>There is nothing to compare</h1>
		<p>Set compare= to what is different in the second run, for example compare=preVote%3Doff.</p>
		<p translate="no">${OWN.join(", ")}</p></header>`);
	document.body.replaceChildren(document.querySelector("page-header"), main);
	document.documentElement.dataset.ready = "";
}

/** shown opens a run in a frame, and gives its API once there is something to see. */
async function shown(box, query) {
	const frame = document.createElement("iframe");
	frame.title = box.querySelector("h2").textContent;
	frame.src = `${query}&embed=pair`;
	box.append(frame);
	await new Promise(done => { frame.onload = done; });
	frame.onload = () => location.reload(); // the frame has replaced itself after a deployment
	const api = frame.contentWindow.raftarium;
	await api.ready;
	// The frame's own header is hidden, so it follows this page's choice of language.
	const [outer, inner] = [document, frame.contentDocument].map(d => d.querySelector("[name=language]"));
	outer.addEventListener("change", () => {
		inner.value = outer.value;
		inner.dispatchEvent(new Event("change"));
	});
	return api;
}

/** Desk keeps two runs at one time. */
class Desk {
	#main;
	#runs;
	#tour;
	#playing = false;
	#speed = PACES[2];
	#apart = 0; // looks at which they stood differently, one after the other
	#end = 0; // microseconds that the slider is long
	#from; // what stands before is the same

	constructor(main, runs, tour, from) {
		this.#from = from;
		this.#main = main;
		this.#runs = runs;
		this.#tour = tour;
	}

	async begin() {
		const at = Number(new URLSearchParams(location.search).get("at")) || 0;
		this.#end = Math.max(at, this.#tour?.steps.at(-1).at ?? 0, this.#from + 3e6);
		const speed = this.#find("select"), slider = this.#find("input");
		speed.value = String(this.#speed);
		speed.addEventListener("change", () => this.#pace(Number(speed.value)));
		slider.addEventListener("input", () => this.#go(Number(slider.value)));
		this.#find(".play").addEventListener("click", () => this.#toggle());
		this.#find(".back").addEventListener("click", () => this.#go(0));
		watchClicks();
		guardRangeInputs();
		document.addEventListener("keydown", e => this.#key(e));
		await this.#pace(this.#speed);
		await this.#go(this.#from || at);
		setInterval(() => this.#look(), OFTEN);
		const placed = at > 0 && !this.#from; // it stays at the moment that the address names
		if (!placed && !matchMedia("(prefers-reduced-motion: reduce)").matches) this.#toggle();
	}

	#find(what) { return this.#main.querySelector(what); }
	#both(wish) { return Promise.all(this.#runs.map(run => run.do(wish))); }

	#key(e) {
		if (e.key !== " " || e.target.matches("input, select, button") && !isFreedSpace(e)) return;
		e.preventDefault();
		this.#toggle();
	}

	#toggle() {
		this.#playing = !this.#playing;
		this.#both({ type: this.#playing ? "play" : "hold" });
	}

	#pace(factor) {
		this.#speed = factor;
		return this.#both({ type: "speed", factor });
	}

	async #go(at) {
		this.#playing = false;
		await this.#both({ type: "hold" });
		await this.#both({ type: "seek", time: at });
	}

	// Both play by themselves. Who gets ahead waits for the other one.
	#look() {
		const states = this.#runs.map(run => run.state());
		const [a, b] = states.map(s => s.time);
		if (this.#playing) {
			const ahead = (a - b) / this.#speed;
			this.#runs.forEach((run, i) => {
				const waits = (i === 0 ? ahead : -ahead) > APART;
				run.do({ type: "speed", factor: this.#speed * (waits ? 0.5 : 1) });
			});
		}
		const at = Math.min(a, b);
		if (this.#playing && this.#tour && at >= this.#tour.steps.at(-1).at) this.#toggle();
		this.#show(at);
		this.#differ(states);
	}

	#show(at) {
		const button = this.#find(".play"), slider = this.#find("input");
		setIcon(button, this.#playing ? "pause" : "play");
		setAttr(button, "aria-label", this.#playing ? "Pause" : "Play");
		setAttr(button, "title", `${button.getAttribute("aria-label")} (Space)`);
		this.#end = Math.max(this.#end, at);
		setAttr(slider, "max", this.#end);
		if (document.activeElement !== slider || this.#playing) slider.value = at;
		slider.style.setProperty("--part", at / Math.max(1, this.#end));
		setAttr(slider, "aria-valuetext", time(at, 2));
		setText(this.#find("output"), time(at, 2));
		if (!this.#tour) return;
		const { steps } = this.#tour;
		setText(this.#find(".caption"), steps[stepAt(steps, at)].text);
	}

	#differ([one, two]) {
		const same = one.hash === two.hash && one.time === two.time;
		const rows = one.nodes.map(n => [n, two.nodes.find(m => m.id === n.id)])
			.filter(([n, m]) => m && PARTS.some(part => n[part] !== m[part]));
		const apart = rows.filter(([n, m]) => STANDING.some(part => n[part] !== m[part]));
		this.#main.querySelectorAll("section").forEach(side => {
			const frame = side.querySelector("iframe");
			setText(side.querySelector(".leads"), frame.contentWindow.raftariumPage.leadership());
			ring(frame, apart.map(([n]) => n.id));
		});
		if (this.#apart < PARTED) this.#apart = apart.length > 0 ? this.#apart + 1 : 0;
		if (this.#apart === PARTED) {
			this.#apart = Infinity;
			if (this.#playing) this.#toggle(); // so that nobody misses where they part
		}
		setText(this.#find(".verdict"), same ? "Both runs are the same up to here."
			: rows.length === 0 ? "All servers are in the same state now."
				: apart.length === 0 ? "Roles and terms are the same now; only logs and votes differ:"
					: `Servers that differ now: ${apart.length} of ${one.nodes.length}`);
		this.#table(apart.length > 0 ? apart : rows);
	}

	#table(rows) {
		const names = [...this.#main.querySelectorAll("h2")].map(heading => heading.textContent);
		fill(this.#find("thead"), rows.length > 0 && html`<tr translate="no"><td></td>
			${names.map(name => html`<th>${name}</th>`)}</tr>` || html``);
		const lines = pool(this.#find("tbody"), rows.length, () => element(html`
			<tr><th scope="row"></th><td></td><td></td></tr>`));
		rows.forEach(([n, m], i) => {
			const [name, left, right] = lines[i].children;
			setText(name, n.name);
			const parts = PARTS.filter(part => n[part] !== m[part]);
			setText(left, parts.map(part => said(part, n)).join(", "));
			setText(right, parts.map(part => said(part, m)).join(", "));
		});
	}
}

/** ring marks nodes of the run in a frame. */
function ring(frame, ids) {
	for (const button of frame.contentDocument.querySelectorAll("node-layer button")) {
		setAttr(button, "data-ringed", ids.includes(Number(button.dataset.node)));
	}
}

/** said tells one part of how a server stands. */
const said = (part, n) => ({
	role: n.alive ? { preCandidate: "pre-candidate" }[n.role] ?? n.role : "down",
	term: `term ${n.term}`,
	votedFor: n.votedFor ? `voted for S${n.votedFor}` : "has not voted",
	lastIndex: `log ends at entry ${n.lastIndex}`,
	commitIndex: `committed up to entry ${n.commitIndex}`,
	alive: n.alive ? "up" : "down",
})[part];
