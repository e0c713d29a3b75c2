// What happened, newest first, up to the play-head; or, in the whole run, what is searched for.
// For a live cluster the rows are episodes, which open to their events (viz/panel/episodes.go).

import { openLayer } from "../../commands/escape.js";
import { element, fill, html, icon, setAttr, setIcon, setText, spoken } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { clock, grouped, second, section, time, zone } from "../../text/format.js";
import { unmarked } from "../../text/opaque.js";
import { reachText, rowText } from "./rows.js";

const LATE = 8;  // rows from the end: what several nodes say at once is one row, a little back
const AGAIN = 250; // milliseconds between two searches while time runs
const HOW = "Search for words, S3, term:4 or index:12. Enter goes to the previous match, Shift+Enter to the next.";

// identity returns a key that is unique among the rows of the list.
const identity = row => `${row.parent ?? ""} ${row.key || (row.k >= 0 ? row.k : [row.at, row.node, row.text])}`;

class EventList extends Panel {
	#rows = new Map();
	#list;
	#current = -1;
	#view = null;
	#page = null;
	#shown = []; // rows of the list
	#found = null;  // what a search gave; null while nothing is searched for
	#opened = new Set(); // the keys of the episodes whose events are shown
	#asked = { text: "", at: 0 };

	build() {
		fill(this, html`<form class="find" role="search" hidden>
				<input type="search" class="field" placeholder="Search the whole run"
					aria-label="Search the events of the whole run" title="${HOW}" maxlength="200"
					autocomplete="off" spellcheck="false" aria-keyshortcuts="/">
				<output></output></form>
			<p class="sampled" hidden>The servers are busy and report only a sample of their events.</p>
			<p class="none"></p>
			<div role="log" aria-label="Events"><ol></ol></div><p class="folded"></p>`);
		this.#list = this.find("ol");
		const box = this.find("input");
		box.addEventListener("input", () => this.#search(true));
		box.addEventListener("keydown", e => this.#type(e));
		this.find("form").addEventListener("submit", e => e.preventDefault());
		this.listen("click", "li button", b => this.#press(b.dataset));
		box.addEventListener("blur", () => { box.form.hidden = box.value === ""; });
		this.addEventListener("keydown", e => this.#key(e));
	}

	/** seek puts the cursor into the search. */
	seek() {
		this.find("form").hidden = false;
		openLayer(this.find("form"), () => this.#closeSearch());
		setTimeout(() => this.find("input").select(), 50); // the tab is shown with the next frame
	}

	#closeSearch() {
		this.find("input").value = "";
		this.find("form").hidden = true;
		this.#search(true);
	}

	render(view, page) {
		this.#view = view;
		this.#page = page;
		if (this.find("input").value.trim()) this.#search(false);
		const rows = this.#found
			? this.#found.rows.map(r => ({ ...r, current: r.k === view.events.chosen }))
			: view.source.epoch ? this.#episodes(view) : view.events.rows;
		// While time runs, reading each event aloud would be noise; step by step it is the story.
		setAttr(this.#list.parentElement, "aria-live", view.time.playing ? "off" : "polite");
		this.find(".none").hidden = rows.length > 0;
		setText(this.find(".none"), this.#found ? [...page.hidden].some(name => name !== "values")
			? "No visible event matches. Hidden events are not searched."
			: "No event in this run matches."
			: view.source.looked ? "Nothing has changed since this page connected."
			: view.source.kind === "live" ? "Only heartbeats since this page connected."
				: "Nothing has happened yet.");
		this.find(".sampled").hidden = !view.source.sampled;
		const { folded, start } = view.time;
		setText(this.find(".folded"), this.#found ? ""
			: reachText(view) || (folded ? `Events before ${time(start, 1)} were summarised to save memory.` : ""));
		this.#drop(new Set(rows.map(identity)));
		rows.toReversed().forEach((row, i) => this.#show(row, i));
		this.#shown = rows;
	}

	// The list is shown in reverse, so the events of an open episode precede it here.
	#episodes({ events: { episodes = [], chosen } }) {
		return episodes.flatMap(row => {
			const events = this.#opened.has(row.key) ? this.#page.ask("episode", 0, 0, 0, row.key)?.rows ?? [] : [];
			return [...events.map(event => ({ ...event, parent: row.key })), row];
		}).map(row => ({ ...row, current: row.k >= 0 && row.k === chosen }));
	}

	#press({ k, key, replay }) {
		if (replay) return this.intent("replay", { term: Number(replay) });
		if (!key) return this.#take(Number(k));
		if (!this.#opened.delete(key)) this.#opened.add(key);
		this.intent("refresh");
	}

	settle() { this.#scroll(this.#shown); }

	// As one types, and while time runs not too often.
	#search(typed) {
		const text = this.find("input").value.trim();
		const now = performance.now();
		if (!typed && text === this.#asked.text && now - this.#asked.at < AGAIN) return;
		this.#asked = { text, at: now };
		this.#found = text ? this.#page.ask("search", 0, 0, 0, spoken.sought(text)) : null;
		setText(this.find("output"), this.#found ? this.#count(this.#found) : "");
		if (typed) {
			this.scrollTop = 0;
			this.intent("refresh");
		}
	}

	#count({ count, before, since }) {
		const back = since > this.#view.time.start + 1e6 ? `, back to ${time(since, 1)}` : "";
		if (count === 0) return "none" + back;
		return `${grouped(before)} before, ${grouped(count - before)} after${back}`;
	}

	/** take chooses a row; of what was searched for it goes there, too. */
	#take(k) {
		if (k < 0) return this.intent("incident"); // it was before the page
		const row = this.#found?.rows.find(r => r.k === k);
		if (row) this.intent("seek", { time: row.at });
		this.intent("selectEvent", { event: k, keepTab: document.activeElement === this.find("input") });
	}

	#type(e) {
		if (e.key === "ArrowDown" || e.key === "ArrowUp") {
			e.preventDefault();
			const to = e.key === "ArrowDown" ? this.#list.firstElementChild : this.#list.lastElementChild;
			to?.firstElementChild.focus();
		} else if (e.key === "Enter" && this.#found) {
			e.preventDefault();
			const { at } = this.#view.time;
			const { rows } = this.#found;
			const to = e.shiftKey ? rows.find(r => r.at > at) : rows.findLast(r => r.at < at);
			if (to) this.#take(to.k);
			else this.intent("say", { text: e.shiftKey ? "There is no later one." : "There is no earlier one." });
		}
	}

	#drop(kept) {
		for (const [k, item] of this.#rows) {
			if (kept.has(k)) continue;
			item.remove();
			this.#rows.delete(k);
		}
	}

	#show(row, place) {
		const item = this.#item(row);
		if (this.#list.children[place] !== item) {
			this.#list.insertBefore(item, this.#list.children[place] ?? null);
		}
		const button = item.firstElementChild, { epoch } = this.#view.source;
		const replayed = row.k >= 0 && row.at === 0; // a server replayed it, and its time is unknown
		const format = row.parent || this.#found ? clock : second;
		setAttr(button, "aria-current", row.current ? "true" : null);
		setAttr(button, "data-later", row.at > this.#view.time.at);
		setAttr(button, "aria-expanded", row.key ? String(this.#opened.has(row.key)) : null);
		setIcon(item, row.icon);
		if (epoch) setText(button.querySelector("i"), replayed ? "earlier" : format(epoch + row.at));
		setText(button.querySelector("b"), row.title || (row.node ?? ""));
		setText(button.querySelector(".text"), rowText(row));
		setAttr(button, "tabindex", row.current || (this.#current < 0 && place === 0) ? 0 : -1);
	}

	// In another branch another event may have the same place in the order.
	#item(row) {
		const old = this.#rows.get(identity(row));
		const of = unmarked([row.key || row.at, row.k, row.key ? "" : row.icon, row.node, row.section, row.replay, zone.utc].join(" "));
		if (old?.dataset.of === of) return old;
		old?.remove();
		const item = this.#make(row);
		item.dataset.of = of;
		return item;
	}

	#make(row) {
		const { epoch } = this.#view.source;
		const item = element(html`<li><button type="button" data-k="${row.k}" data-key="${row.key ?? ""}">
			<time>${row.k < 0 ? "" : html`<span>${time(row.at)}</span>`}${epoch ? html`<i></i>` : ""}</time>${icon("follower")}
			<span class="what"><b></b> <span class="text"></span> <small>${section(row.section)}</small></span>
			</button>${row.replay ? html`<button type="button" data-replay="${row.replay}">Replay</button>` : ""}</li>`);
		item.classList.toggle("event", Boolean(row.parent));
		item.classList.toggle("print", row.icon === "print");
		this.#rows.set(identity(row), item);
		return item;
	}

	#scroll(rows) {
		const row = rows.find(r => r.current), current = row?.k ?? -1;
		const moved = current !== this.#current;
		this.#current = current;
		const late = rows.slice(-LATE).some(r => r.k === current);
		if (moved && current >= 0 && !(late && this.#view.time.playing)) this.#reveal(this.#rows.get(identity(row)));
	}

	// scrollIntoView would also move the page, so only this list is moved.
	#reveal(item) {
		const top = item.offsetTop - this.find("form").offsetHeight;
		if (top < this.scrollTop) this.scrollTop = top - 8;
		const below = item.offsetTop + item.offsetHeight - this.clientHeight;
		if (below > this.scrollTop) this.scrollTop = below + 8;
	}

	#key(e) {
		const step = { ArrowDown: 1, ArrowUp: -1 }[e.key];
		const at = document.activeElement?.closest("li");
		if (!step || !at || !this.contains(at)) return;
		e.preventDefault();
		const to = step > 0 ? at.nextElementSibling : at.previousElementSibling;
		(to?.firstElementChild ?? this.find("input")).focus();
	}
}

define("event-list", EventList);
