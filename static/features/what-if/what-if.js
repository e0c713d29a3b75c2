// Simulated copies of a live or recorded cluster (raft/moment). A copy's initial state does not fit
// in a URL, so the tab keeps it in sessionStorage.

import { simOf } from "../../addresses/uri.js";

/**
 * @typedef {object} Copy
 * @property {string} origin the uri of the cluster or recording, without a token
 * @property {string} state what Stage.moment returned, one character for each byte
 * @property {string[]} runs the simulations that start with it (runOf)
 */

const KEY = "raftarium.copies";
const STORED = 3; // copies that survive a reload

/** @type {Copy[]} the oldest first */
const copies = load();

/** @type {Copy | undefined} the one that was opened last */
let current;

function load() {
	try {
		return JSON.parse(sessionStorage.getItem(KEY) ?? "[]");
	} catch {
		return [];
	}
}

// If the storage is too small, the origins alone still lead back after a reload.
function store() {
	const newest = copies.slice(-STORED);
	for (const list of [newest, newest.slice(-1), newest.map(c => ({ ...c, state: "" }))]) {
		try {
			return sessionStorage.setItem(KEY, JSON.stringify(list));
		} catch {
			// Try with less.
		}
	}
}

/** runOf identifies a simulation, whatever was done in it. @param {string} uri */
function runOf(uri) {
	const { nodes, seed, machine } = /** @type {Record<string, string>} */ (simOf(uri));
	return [nodes, machine, seed].join();
}

/** copyOf returns the copy that a simulation starts with, if this tab has it. @param {string} uri */
export const copyOf = uri => copies.findLast(c => c.runs.includes(runOf(uri)));

/**
 * begin stores a copy and returns the uri of a simulation that starts with it. The simulation has no
 * clients, so only the visitor writes.
 * @param {{nodes: {id: number}[], source: {machine: string, uri: string}}} view
 * @param {ArrayBuffer} moment from Stage.moment()
 */
export function begin({ nodes, source }, moment) {
	const machine = source.machine === "ledger" ? "&machine=ledger" : "";
	const seed = 1 + Math.max(0, ...copies.flatMap(c => c.runs).map(r => Number(r.split(",")[2])));
	const uri = `sim:?nodes=${Math.max(...nodes.map(n => n.id))}&seed=${seed}${machine}`
		+ "&store=moment&scenario=quiet";
	const state = Array.from(new Uint8Array(moment), byte => String.fromCharCode(byte)).join("");
	copies.push({ origin: source.uri.split("#")[0], state, runs: [runOf(uri)] });
	store();
	return uri;
}

/**
 * momentOf returns the state that a simulation starts with. A new seed reruns the current copy.
 * @param {string} uri
 */
export function momentOf(uri) {
	if (!copyOf(uri) && current) {
		current.runs.push(runOf(uri));
		store();
	}
	current = copyOf(uri);
	if (!current?.state) {
		throw new Error("This address was a copy of another cluster, and this tab no longer has the "
			+ "copy. Open that cluster and press “What if?” again.");
	}
	return Uint8Array.from(current.state, c => c.charCodeAt(0)).buffer;
}
