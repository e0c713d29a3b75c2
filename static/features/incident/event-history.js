// Stores the event history and metrics that a live cluster sends when the page connects
// (internal/explain/history), so that the page can show what happened before it was opened.

import { zone } from "../../text/format.js";

/**
 * @typedef {object} HistoryEvent an event as sent by a server; times are Unix microseconds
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
 * @typedef {object} Measured a sample of a server's metrics (server/internal/events/timeseries)
 * @property {number} at Unix time in microseconds
 * @property {number} node
 * @property {Record<string, number>} values
 *
 * @typedef {object} Row a row of the event list; times are relative to the run and may be negative
 * @property {number} k a negative key that is stable while the page is open
 * @property {number} at
 * @property {[number, number][]} counts pairs of a time and the number of occurrences up to it
 * @property {string} icon
 * @property {number} id the server's ID, or 0
 * @property {string} node the server's name
 * @property {string} text
 * @property {string} section
 * @property {number} term
 * @property {number} times
 * @property {string} also the names of other servers that reported the same event
 */

/** CAUSES holds the icons of the event types that can cause an outage. */
export const CAUSES = new Set(["kill", "down", "pause", "cut", "config", "transfer", "doubt", "late", "violation"]);
const LEADER_LOSS = new Set(["kill", "down", "pause"]); // events that end a server's leadership

const MERGE_MICROS = 1e6; // identical events from several servers this close together share a row

const RETENTION_MICROS = 6e8;
const MAX_COUNTS = 1000;

/** @type {{uri: string, version: number, events: Map<string, HistoryEvent & {k: number, counts: [number, number][]}>, measured: Measured[]}} */
const stored = { uri: "", version: 0, events: new Map(), measured: [] };
let count = 0;
/** @type {{key: string, rows: Row[]}} */
let cache = { key: "", rows: [] }; // cache, because rows is called for every frame

const withoutFragment = (/** @type {string} */ uri) => uri.split("#")[0];

/**
 * take stores the events and metrics received from a cluster, and refreshes the panels.
 * @param {string} uri the cluster's URI
 * @param {{past?: HistoryEvent[], measured?: Measured[]}} events
 * @param {{past: (view: View) => Row[]}} page
 * @param {{refresh: () => void}} board
 */
export function take(uri, { past = [], measured = [] }, page, board) {
	if (stored.uri !== withoutFragment(uri)) {
		stored.uri = withoutFragment(uri);
		stored.events.clear();
		stored.measured = [];
	}
	stored.version++;
	for (const event of past) {
		const id = event.id.join();
		const { k = --count, counts = [] } = stored.events.get(id) ?? {};
		// The first counts are for the event list, and the last ones for a paused incident view.
		if (counts.length >= MAX_COUNTS) counts.splice(1, MAX_COUNTS / 4);
		counts.push([event.last ?? event.at, event.times ?? 1]);
		stored.events.set(id, { ...event, k, counts });
	}
	const last = stored.measured.at(-1)?.at ?? 0; // the server resends all samples after a reconnect
	stored.measured.push(...measured.filter(m => m.at > last));
	const now = stored.measured.at(-1)?.at ?? 0;
	stored.measured = stored.measured.filter(m => m.at > now - RETENTION_MICROS);
	// What happened after the start is in the event list already.
	page.past = view => rowsUntil(view, view.time.start - 1);
	board.refresh();
}

/** measured returns the last ten minutes of a cluster's metric samples, oldest first. */
export const measured = (/** @type {string} */ uri) => (withoutFragment(uri) === stored.uri ? stored.measured : []);

/**
 * rowsUntil returns the cluster's event history up to a time as list rows, oldest first. Later
 * repetitions of an event are not counted.
 * @param {View} view
 * @param {number} until
 * @returns {Row[]}
 */
export function rowsUntil(view, until) {
	return rows(view).filter(row => row.at <= until).map(row => ({ ...row,
		times: row.counts.findLast(([last]) => last <= view.source.epoch + until)?.[1] ?? 1 }));
}

/** @param {View} view */
function rows({ source: { uri, epoch }, nodes }) {
	if (withoutFragment(uri) !== stored.uri || !epoch) return [];
	const key = [stored.version, epoch, ...nodes.map(n => n.name)].join();
	if (key !== cache.key) cache = { key, rows: buildRows(epoch, nodes) };
	return cache.rows;
}

/**
 * @param {number} epoch
 * @param {View["nodes"]} nodes
 */
function buildRows(epoch, nodes) {
	const events = [...stored.events.values()].sort((a, b) => a.at - b.at);
	const led = new Set(events.filter(e => e.icon === "leader").map(e => e.term));
	const name = (/** @type {number} */ id) => (id ? nodes.find(n => n.id === id)?.name ?? "S" + id : "");
	/** @type {Row[]} */
	const all = [];
	for (const { k, at, counts, node = 0, icon, text, section = "", term = 0 } of events) {
		if (icon === "follower" && led.has(term)) continue; // redundant with that term's leader row
		const same = !LEADER_LOSS.has(icon) && all.findLast(r => r.at > at - epoch - MERGE_MICROS && r.text === text && r.icon === icon
			&& r.id !== node);
		if (same) same.also += (same.also && ", ") + name(node);
		else all.push({ k, at: at - epoch, counts, icon, id: node, node: name(node), text, section, term, times: 1, also: "" });
	}
	return all;
}

/**
 * toggleUTC switches displayed times between UTC and local time, and persists the choice.
 * @param {{refresh: () => void}} board
 */
export function toggleUTC(board) {
	zone.utc = !zone.utc;
	try {
		if (zone.utc) localStorage.setItem("raftarium.utc", "yes");
		else localStorage.removeItem("raftarium.utc");
	} catch {
		// Storage is blocked, so the choice lasts for this visit only.
	}
	board.refresh();
}
