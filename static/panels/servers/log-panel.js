// The logs: a row for each node, a column for each index, so that a difference is a vertical break.

import { onSlide } from "../sliders.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { simOf } from "../../addresses/uri.js";
import { grouped, standing, termColour, termLap, unresponsive } from "../../text/format.js";
import { hasMarks, opaque, unmarked } from "../../text/opaque.js";

const COMMITTED = 1, APPLIED = 2, NOOP = 4, SAVED = 8;
const MARKS = ["data-term", "data-lap", "data-committed", "data-applied", "data-unsaved",
	"data-text", "data-noop"];
const NARROWEST = 47; // CSS pixels of a column: "x = 12" fits
const LETTER = 6.2;   // and of a character in a cell
const MOST = 40;      // columns
const LONG = 1e7;     // an index from which on only the last digits fit above a column
const MANY = 5;       // nodes; with more the rows are lower

/** windowOf is which indexes are shown when there is room for `room` columns. */
export function windowOf({ from, to, commit, fixed, last = to }, room) {
	if (to - from < room) return [from, to];
	if (fixed) return [from, from + room - 1];
	const ahead = Math.ceil(room / 3);
	const end = Math.max(from + room - 1, Math.min(to, last, commit + ahead));
	return [end - room + 1, end];
}

class LogPanel extends Panel {
	#room = 16;
	#letters = 6; // that fit into a cell
	#width = 0;   // of all columns
	#count = 0;
	#skipped = 0; // the indexes before the map's start
	#total = 16;
	#view = null;
	#what = "";
	#page = { uri: "" };

	build() {
		fill(this, html`
			<header><p class="what"></p>
				<button type="button" class="follow" hidden>Follow the newest committed entry</button></header>
			<div class="sheet">
				<div class="map" role="slider" tabindex="0" aria-label="Visible part of the log"
					aria-valuemin="1"><div class="window"></div></div>
				<div class="indexes" aria-hidden="true"></div>
				<div class="rows" role="list"></div>
				<div class="commit" aria-hidden="true"></div>
			</div>`);
		this.#listenMap();
		this.listen("click", ".follow", () => this.intent("log", { from: 0 }));
		this.listen("click", ".cell", cell => this.#inspect(cell));
		this.listen("pointerover", ".cell", cell => setAttr(cell, "title", this.#tell(cell)));
		new ResizeObserver(() => this.#fit()).observe(this.find(".indexes"));
		new ResizeObserver(() => this.#scrolls()).observe(this.find(".rows"));
	}

	// The columns stay under their numbers: the scroll bar stands beside them.
	#scrolls() {
		const rows = this.find(".rows");
		this.style.setProperty("--bar", rows.offsetWidth - rows.clientWidth + "px");
		setAttr(rows, "tabindex", rows.scrollHeight > rows.clientHeight + 1 ? "0" : null);
	}

	// How many columns there is room for depends on the panel's width alone.
	#fit() {
		const width = this.find(".indexes").offsetWidth;
		if (width === this.#width) return;
		this.#width = width;
		this.#room = Math.max(4, Math.min(MOST, Math.floor(width / NARROWEST)));
		this.#letters = Math.floor((width / this.#room - 3) / LETTER);
		if (this.#view) this.render(this.#view);
	}

	render(view, page = this.#page) {
		this.#view = view;
		this.#page = page;
		if (this.hidden) return;
		const { log } = view;
		// The room for the rows is there before they are, so that nothing moves when they come.
		const count = log.rows.length || Number(simOf(page.uri).nodes);
		if (this.#count !== count) {
			this.#count = count;
			this.style.setProperty("--rows", count);
			setAttr(this, "data-many", count > MANY);
			queueMicrotask(() => this.#scrolls());
		}
		const [from, to] = windowOf(log, this.#room);
		const columns = Math.max(this.#room, to - from + 1);
		this.#head(log, from, to);
		this.style.setProperty("--columns", columns);
		this.#indexes(log, from, columns);
		const rows = pool(this.find(".rows"), log.rows.length, () => element(html`
			<div class="row" role="listitem"><span class="who"><b></b>${icon("leader")}</span>
				<div class="cells"></div><s class="gone" hidden></s><i class="sent" hidden></i></div>`));
		log.rows.forEach((row, i) => this.#row(rows[i], row, view, from, columns));
		this.#commitLine(log, from, columns);
		this.#map(log, from, to, columns);
	}

	#head(log, from, to) {
		const empty = to < from || log.last === 0;
		const [first, last, all] = [from, Math.min(to, log.last), log.last].map(grouped);
		const whole = from === 1 && to >= log.last;
		this.#what = empty ? "no entries yet" : !whole ? `entries ${first}–${last} of ${all}`
			: log.last === 1 ? "1 entry" : `${all} entries`;
		setText(this.find(".what"), this.#what);
		this.find(".follow").hidden = !log.fixed;
	}

	#indexes(log, from, columns) {
		const labels = pool(this.find(".indexes"), columns, () => document.createElement("span"));
		for (let i = 0; i < columns; i++) {
			const index = from + i;
			setText(labels[i], log.rows.length > 0 ? indexText(index) : "");
		}
	}

	#row(element, row, view, from, columns) {
		const node = view.nodes.find(n => n.id === row.id);
		setText(element.querySelector("b"), node?.name ?? "S" + row.id);
		setAttr(element, "data-leader", row.leader);
		setAttr(element, "data-down", node ? !node.alive || unresponsive(node) : false);
		setAttr(element, "data-stale", Boolean(node?.notVisible && !node.known));
		setAttr(element, "data-selected", Boolean(node?.selected));
		setAttr(element, "aria-label", !node ? null : node.notVisible && !node.known ? `${node.name}: ${node.caption}`
			: unresponsive(node) ? `${node.name}: ${standing(node)}`
			: node.untold ? `${node.name}: log up to entry ${node.lastIndex}`
			: `${node.name}: log up to entry ${node.lastIndex}, committed up to entry ${node.commitIndex}`);
		const cells = pool(element.querySelector(".cells"), columns, newCell);
		const blocked = Math.min(columns, Math.max(0, row.base - from + 1));
		const byIndex = new Map(row.cells.map(c => [c.i, c]));
		for (let i = 0; i < columns; i++) {
			if (i < blocked) this.#block(cells[i], row, i, blocked);
			else paint(cells[i], byIndex.get(from + i), from + i, this.#letters);
		}
		row.cuts.forEach(cut => erased(cells, cut, from, blocked, byIndex));
		const away = row.cuts.find(cut => cut.to < from);
		const gone = element.querySelector(".gone");
		gone.hidden = !away;
		setText(gone, away ? `${grouped(away.to - away.from + 1)} removed` : "");
		setAttr(gone, "title", away ? `${node?.name ?? "It"} ${away.text}` : null);
		sending(element.querySelector(".sent"), node, from, columns);
		const short = node?.known && !node.untold && blocked < 1 && node.lastIndex < from;
		if (short && view.log.last > 0) ended(cells[0], node.lastIndex);
	}

	// All before the log's start is one block: the snapshot has it.
	#block(cell, row, i, blocked) {
		const at = row.base;
		const text = snapshotText(at, blocked * this.#letters);
		setAttr(cell, "data-s", i === 0 ? "snapshot" : "none");
		setAttr(cell, "data-cut", null);
		setAttr(cell, "data-t", termColour(row.snapshotTerm));
		for (const mark of MARKS) setAttr(cell, mark, null);
		setAttr(cell, "data-i", at);
		cell.style.gridColumn = i === 0 ? "1 / span " + blocked : "";
		setText(cell, i === 0 ? text : "");
	}

	#commitLine(log, from, columns) {
		const place = Math.max(0, Math.min(columns, log.commit - from + 1));
		const seen = log.commit > 0 && log.commit >= from && log.commit < from + columns;
		this.find(".commit").hidden = !seen;
		this.style.setProperty("--commit", place / columns);
	}

	// The map is a scroll bar, for a log that is longer than the window.
	#map(log, from, to, columns) {
		const skipped = this.#skipped = Math.max(0, Math.min(skippedByMap(log) - columns, from - 1));
		const total = this.#total = Math.max(columns, log.last - skipped);
		const { style } = this.find(".window");
		style.left = 100 * Math.max(0, from - 1 - skipped) / total + "%";
		style.width = Math.max(1.5, 100 * (Math.min(to, skipped + total) - Math.max(1, from) + 1) / total) + "%";
		const map = this.find(".map");
		setAttr(map, "data-whole", log.last <= columns);
		setAttr(map, "aria-valuemax", skipped + total);
		setAttr(map, "aria-valuenow", Math.max(1, from));
		setAttr(map, "aria-valuetext", this.#what
			+ (log.fixed ? "" : ", follows the commit line"));
	}

	#listenMap() {
		const map = this.find(".map");
		const go = from => this.intent("log", { from: Math.max(1, Math.round(from)) });
		const seek = e => {
			const r = map.getBoundingClientRect();
			go(this.#skipped + this.#total * (e.clientX - r.left) / r.width - this.#room / 2);
		};
		onSlide(map, seek);
		map.addEventListener("keydown", e => {
			const [from] = windowOf(this.#view.log, this.#room);
			const to = { ArrowLeft: from - 1, ArrowRight: from + 1, PageUp: from - this.#room,
				PageDown: from + this.#room, Home: this.#skipped + 1 }[e.key];
			if (to === undefined && e.key !== "End") return;
			e.preventDefault();
			if (e.key === "End") this.intent("log", { from: 0 });
			else go(to);
		});
	}

	// What a server did last about an entry: from there one walks back to who wrote it.
	#inspect({ dataset: { i, term } }) {
		if (term) this.intent("inspect", { key: `e${i}@${term}` });
	}

	#tell(cell) {
		const { i, s, term, cut, text } = cell.dataset;
		if (cut) return cut;
		if (s === "snapshot") return this.#view.source.looked ? `Not seen here: entries up to ${i}`
			: `The snapshot replaces entries 1 to ${i}`;
		if (!term) return "";
		const how = Number(s);
		const marks = [text, how & SAVED ? "saved on its disk" : "not yet on its disk",
			how & COMMITTED ? "committed" : "not committed", how & APPLIED && "applied"];
		return `Entry ${i} of ${term === "0" ? "an unknown term" : `term ${term}`}: `
			+ marks.filter(Boolean).join(", ");
	}
}

/**
 * indexText returns the label of a column. The header has the leading digits of a long index.
 * @param {number} index
 * @returns {string}
 */
function indexText(index) {
	if (index >= LONG) return "…" + String(index).slice(-3);
	return index > 0 && (index < 1e4 || index % 2 === 0) ? String(index) : "";
}

/**
 * skippedByMap returns the end of the shortest snapshot, if that is so long that the entries after it
 * would get no room on the map. That is so after a restore.
 * @param {{rows: {base: number}[]}} log
 * @returns {number}
 */
function skippedByMap({ rows }) {
	const bases = rows.map(row => row.base).filter(base => base >= LONG);
	return bases.length > 0 ? Math.min(...bases) : 0;
}

function newCell() {
	const cell = document.createElement("span");
	cell.className = "cell";
	return cell;
}

// What the leader has sent a follower behind what it knows it to have: from match to next index.
function sending(line, node, from, columns) {
	const { match = 0, next = 1 } = node?.seen ?? {};
	const [left, right] = [match, next - 1].map(i => Math.max(0, Math.min(1, (i - from + 1) / columns)));
	line.hidden = !node?.alive || right <= left;
	if (line.hidden) return;
	line.style.setProperty("--match", left);
	line.style.setProperty("--next", right);
	const count = next - 1 - match;
	setAttr(line, "title", `${node.name} has saved up to ${grouped(match)}, as far as the leader knows; `
		+ `${grouped(count)} more ${count === 1 ? "is" : "are"} on the way`);
}

// A log that ends before the window says where, instead of looking empty.
function ended(cell, last) {
	setAttr(cell, "data-s", "ends");
	setText(cell, last > 0 ? `ends at ${grouped(last)}` : "empty");
}

// What was just erased is struck out for a while; where something else stands now, it has a corner.
function erased(cells, { from: first, to, t, text }, from, blocked, byIndex) {
	for (let i = Math.max(first - from, blocked, 0); i <= to - from && i < cells.length; i++) {
		const cell = cells[i];
		setAttr(cell, "data-cut", `Entry ${from + i} of term ${t} was removed. The server ${text}`);
		if (byIndex.has(from + i)) continue;
		setAttr(cell, "data-s", "cut");
		setAttr(cell, "data-t", termColour(t));
		setText(cell, "");
	}
}

/** fitting returns the first text that has at most so many letters, or else the last one. */
const fitting = (texts, letters) => texts.find(text => text.length <= letters) ?? texts.at(-1);

/** snapshotText returns the longest label of a snapshot that has at most so many letters. */
export function snapshotText(last, letters) {
	const range = `1–${grouped(last)}`;
	return fitting([`snapshot of ${range}`, `snapshot ${range}`, "snapshot", range, "…"], letters);
}

/** keyOf returns the key of a write such as "x = 5", or "" for any other text. */
function keyOf(text) {
	const [before, value] = text.split(" = ");
	const key = unmarked(before);
	// A mark is left if the equals sign is inside other data, such as an entry's description.
	return value === undefined || hasMarks(key) ? "" : key;
}

/**
 * cellText returns a cell's text, shortened to a number of letters: "x = 5", "x=512" or "name…". If the
 * key of a write does not fit, its end is kept, because keys often share a prefix: "…/flags".
 */
export function cellText({ w = "" }, letters) {
	const text = unmarked(w);
	if (text.length <= letters) return w;
	const key = [...keyOf(w)], kept = letters - 2;
	const cut = key.length > letters - 1 ? "…" + key.slice(-kept).join("")
		: [...text].slice(0, kept).join("").trimEnd() + "…";
	const short = fitting([text.replace(" = ", "="), cut], letters);
	return hasMarks(w) ? opaque(short) : short;
}

function paint(cell, entry, index, letters) {
	setAttr(cell, "data-cut", null);
	setAttr(cell, "data-s", entry ? entry.s : "none");
	setAttr(cell, "data-i", index);
	if (cell.style.gridColumn) cell.style.gridColumn = "";
	if (!entry) {
		setText(cell, "");
		for (const mark of MARKS) setAttr(cell, mark, null);
		return;
	}
	setAttr(cell, "data-term", entry.t);
	setAttr(cell, "data-t", termColour(entry.t));
	setAttr(cell, "data-lap", termLap(entry.t));
	setAttr(cell, "data-committed", (entry.s & COMMITTED) !== 0);
	setAttr(cell, "data-applied", (entry.s & APPLIED) !== 0);
	setAttr(cell, "data-unsaved", (entry.s & SAVED) === 0);
	setAttr(cell, "data-noop", (entry.s & NOOP) !== 0);
	setAttr(cell, "data-text", entry.w || null);
	setText(cell, entry.s & NOOP ? "" : cellText(entry, letters));
}

define("log-panel", LogPanel);
