// Simulated copies of a live or recorded cluster (internal/runs/whatif). A copy's initial state does not fit
// in a URL, so the tab keeps it in sessionStorage.

import { simOf } from "../../addresses/uri.js";

/**
 * @typedef {object} Copy
 * @property {string} origin the URI of the original cluster or recording, without a token
 * @property {string} state the initial state from Stage.moment, as one character per byte
 * @property {string[]} runs the runOf keys of the simulations that start from this state
 */

const KEY = "raftarium.copies";
const MAX_STORED = 3; // number of copies that survive a reload

/** @type {Copy[]} oldest first */
const copies = load();

/** @type {Copy | undefined} the most recently opened copy */
let current;

function load() {
	try {
		return JSON.parse(sessionStorage.getItem(KEY) ?? "[]");
	} catch {
		return [];
	}
}

// Saves the newest copies. If they exceed the storage quota, it saves only the newest copy. If that
// fails too, it saves only the URIs of the original clusters, so that the link back to the original
// still works after a reload.
function store() {
	const newest = copies.slice(-MAX_STORED);
	for (const list of [newest, newest.slice(-1), newest.map(c => ({ ...c, state: "" }))]) {
		try {
			return sessionStorage.setItem(KEY, JSON.stringify(list));
		} catch {
			// Over quota: try the next smaller list.
		}
	}
}

/**
 * runOf returns a key that identifies a simulation, ignoring the commands in its URI.
 * @param {string} uri
 */
function runOf(uri) {
	const { nodes, seed, machine } = /** @type {Record<string, string>} */ (simOf(uri));
	return [nodes, machine, seed].join();
}

/**
 * copyOf returns the copy that a simulation starts from, or undefined if this tab does not have it.
 * @param {string} uri
 */
export const copyOf = uri => copies.findLast(c => c.runs.includes(runOf(uri)));

/**
 * begin stores a copy and returns the URI of a simulation that starts from it. The simulation has
 * no clients, so only the user writes.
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
 * momentOf returns the initial state of a simulation. An unknown URI, as after a change of seed,
 * reuses the most recently opened copy.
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
