// What a live cluster tells of the time before this page was opened: the important events that its
// servers keep (server/internal/events/history).

import { zone } from "../../text/format.js";

/**
 * @typedef {object} Told an event as a server tells it; times are microseconds since 1970
 * @property {[number, number, number]} id
 * @property {number} at
 * @property {number} [node]
 * @property {string} icon
 * @property {string} text
 * @property {string} [section]
 * @property {number} [term]
 * @property {number} [times]
 * @property {number} [last]
 *
 * @typedef {object} Measured what a server measured (server/internal/events/timeseries)
 * @property {number} at microseconds since 1970
 * @property {number} node
 * @property {Record<string, number>} values
 *
 * @typedef {object} Row as in the list of events; the time is that of the run, and may be before it
 * @property {number} k below 0, and the same as long as the page is open
 * @property {number} at
 * @property {number} last when it was repeated for the last time
 * @property {string} icon
 * @property {number} id of the server, or 0
 * @property {string} node its name
 * @property {string} text
 * @property {string} section
 * @property {number} term
 * @property {number} times
 * @property {string} also the other servers of which the same is true
 *
 * @typedef {{source: {uri: string, epoch: number}, time: {at: number, start: number},
 * 	service: {writes: boolean, down: number},
 * 	nodes: {id: number, name: string}[]}} View the parts of a view (panels/view.js) that are read here
 */

/** The signs of what can be the cause of an outage. */
export const CAUSES = new Set(["kill", "down", "pause", "cut", "config", "transfer", "doubt", "late", "violation"]);
const ENDS = new Set(["kill", "down", "pause"]); // what ends a leader

const OPENED = 2e6; // an outage that is as old as the page may be older
const NEAR = 1e6; // microseconds within which several servers say the same in one row

const KEPT = 6e8; // microseconds for which measurements are kept

/** @type {{uri: string, takes: number, told: Map<string, Told & {k: number}>, measured: Measured[]}} */
const known = { uri: "", takes: 0, told: new Map(), measured: [] };
let count = 0;
/** @type {{key: string, rows: Row[]}} */
let made = { key: "", rows: [] }; // a view comes with each frame, and mostly nothing has changed

const bare = (/** @type {string} */ uri) => uri.split("#")[0];

/**
 * take keeps what a cluster tells, and shows it.
 * @param {string} uri of the cluster
 * @param {{past?: Told[], measured?: Measured[]}} told
 * @param {{past: (view: View) => Row[], down: (view: View) => number}} page
 * @param {{refresh: () => void}} board
 */
export function take(uri, { past = [], measured = [] }, page, board) {
	if (known.uri !== bare(uri)) {
		known.uri = bare(uri);
		known.told.clear();
		known.measured = [];
	}
	known.takes++;
	for (const event of past) {
		const id = event.id.join();
		known.told.set(id, { ...event, k: known.told.get(id)?.k ?? --count });
	}
	const last = known.measured.at(-1)?.at ?? 0; // after a reconnection all comes again
	known.measured.push(...measured.filter(m => m.at > last));
	const now = known.measured.at(-1)?.at ?? 0;
	known.measured = known.measured.filter(m => m.at > now - KEPT);
	page.past = view => rows(view).filter(row => row.at < view.time.start);
	page.down = view => view.time.at - (beginning(view, rows(view)) ?? view.time.at - view.service.down);
	board.refresh();
}

/** measured is what the servers of a cluster measured in the last minutes, the oldest first. */
export const measured = (/** @type {string} */ uri) => (bare(uri) === known.uri ? known.measured : []);

/**
 * rows are the events that a cluster has told, the oldest first.
 * @param {View} view
 * @returns {Row[]}
 */
export function rows({ source: { uri, epoch }, nodes }) {
	if (bare(uri) !== known.uri || !epoch) return [];
	const key = [known.takes, epoch, ...nodes.map(n => n.name)].join();
	if (key !== made.key) made = { key, rows: make(epoch, nodes) };
	return made.rows;
}

/**
 * @param {number} epoch
 * @param {View["nodes"]} nodes
 */
function make(epoch, nodes) {
	const told = [...known.told.values()].sort((a, b) => a.at - b.at);
	const led = new Set(told.filter(e => e.icon === "leader").map(e => e.term));
	const name = (/** @type {number} */ id) => (id ? nodes.find(n => n.id === id)?.name ?? "S" + id : "");
	/** @type {Row[]} */
	const all = [];
	for (const { k, at, last = at, node = 0, icon, text, section = "", term = 0, times = 1 } of told) {
		if (icon === "follower" && led.has(term)) continue; // who leads that term says it
		const same = !ENDS.has(icon) && all.findLast(r => r.at > at - epoch - NEAR && r.text === text && r.icon === icon
			&& r.id !== node);
		if (same) same.also += (same.also && ", ") + name(node);
		else all.push({ k, at: at - epoch, last: last - epoch, icon, id: node, node: name(node), text, section, term, times, also: "" });
	}
	return all;
}

/**
 * beginning is since when no write can be committed. When the page was opened later, it is when the
 * last leader ended, by what the servers tell; null if they do not.
 * @param {View} view
 * @param {Row[]} told
 */
export function beginning({ time: { at, start }, service: { down } }, told) {
	const seen = at - down;
	if (seen > start + OPENED) return seen;
	const known = told.filter(r => r.at <= seen), led = known.findLastIndex(r => r.icon === "leader");
	const since = known.slice(led + 1);
	const end = since.find(r => ENDS.has(r.icon) && r.id === known[led]?.id)
		?? since.find(r => CAUSES.has(r.icon));
	return end?.at ?? null;
}

/**
 * turnZone says times of day in UTC, or in the reader's zone again, also at the next visit.
 * @param {{refresh: () => void}} board
 */
export function turnZone(board) {
	zone.utc = !zone.utc;
	try {
		if (zone.utc) localStorage.setItem("raftarium.utc", "yes");
		else localStorage.removeItem("raftarium.utc");
	} catch {
		// Then it holds for this visit.
	}
	board.refresh();
}
