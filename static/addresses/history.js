// Writes the browser's history for all modes. Opening a run, lesson or cluster adds an entry;
// actions within it, such as killing a server, do not. A page in a frame never adds one.
//
// history.state has the entry's ID. The entry's record is saved in sessionStorage when the visitor
// leaves the entry, because history.state can no longer be changed after Back or Forward.

import { markdownSafe } from "./markdown.js";
import { mannered, withScript } from "./uri.js";

/** @typedef {import("../page/place.js").Place} Place */
/** @typedef {{href: string, place: Place}} PlaceRecord */

const STORAGE_KEY = "raftarium.watched";
const FRAMED = window.parent !== window;
const SECRET = /(#|%23)(token|key)(=|%3D)[^&]*/gi;

/** @type {Map<unknown, PlaceRecord>} the records that could not be written to sessionStorage */
const unstored = new Map();

const newId = () => Date.now() + Math.random(); // frames share the storage, and can load at the same time

/** @param {number} id */
const entryWith = id => ({ id, href: location.href.replace(SECRET, "") });

const [arrival] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));

/** revisited is true if the page was loaded by a reload, Back or Forward. */
export const revisited = arrival?.type !== "navigate" && Boolean(history.state?.entry);

let entry = entryWith(revisited ? history.state.entry : newId());

/** The key under which the last simulation's record is also saved. Each frame has its own. */
const SIMULATION = FRAMED ? `simulation.${entry.id}` : "simulation";

/**
 * Set while a place is being opened. Nothing is saved then, because the mode and the source may not match yet.
 * @type {{controller: AbortController, addsEntry: boolean} | null}
 */
let transition = null;

/** @type {() => Place | null} */
let capture = () => null;

/** @param {unknown} key @returns {PlaceRecord | null} */
function read(key) {
	try {
		const record = unstored.get(key) ?? JSON.parse(sessionStorage.getItem(`${STORAGE_KEY}.${key}`) ?? "");
		return typeof record.place.uri === "string" ? record : null;
	} catch {
		return null; // storage is blocked, or the record is missing or damaged
	}
}

/** @param {unknown} key @param {Place} place */
function write(key, place) {
	unstored.set(key, { href: entry.href, place });
	try {
		sessionStorage.removeItem(`${STORAGE_KEY}.${key}`); // an outdated record must not survive a failed write
		sessionStorage.setItem(`${STORAGE_KEY}.${key}`, JSON.stringify(unstored.get(key)));
		unstored.delete(key);
	} catch { /* Storage is blocked or full. */ }
}

function save() {
	const place = transition ? null : capture();
	if (!place) return;
	write(entry.id, place);
	if (place.uri.startsWith("sim:")) write(SIMULATION, place);
}

/** savedPlace returns the place of the current entry, as it was when the visitor left it, or null. */
export function savedPlace() {
	const record = read(entry.id);
	return record?.href === entry.href ? record.place : null;
}

/** lastSimulation returns the record of the last simulation that the visitor has left, or null. */
export const lastSimulation = () => read(SIMULATION);

/** previousQuery returns the query that the previous entry had when the current one was added. */
export const previousQuery = () => new URLSearchParams(history.state?.from);

/** addEntry saves the current place, and adds an entry. @param {string} address @param {Place} [place] its record */
export function addEntry(address, place) {
	save();
	if (transition) transition.addsEntry = false;
	if (!FRAMED) {
		history.replaceState({ ...history.state, entry: entry.id }, ""); // it has no ID if nothing could be opened
		history.pushState({ from: new URL(entry.href).search }, "", address);
		entry.id = newId();
	}
	setAddress(address);
	if (place) write(entry.id, place);
}

/** setAddress changes the current entry's URL. The first call inside withHistoryEntry adds an entry. @param {string} address */
export function setAddress(address) {
	if (transition?.addsEntry) return addEntry(address);
	history.replaceState({ ...history.state, entry: entry.id }, "", address);
	entry = entryWith(entry.id);
}

/** setQuery replaces the URL's query, but retains parameters such as the theme. @param {string} query */
export const setQuery = query => setAddress(markdownSafe(withScript(mannered(query, location.search))));

/** setParameter changes one parameter of the URL. @param {string} name @param {string | null} value null removes it */
export function setParameter(name, value) {
	if (new URLSearchParams(location.search).get(name) === value) return;
	const parameters = location.search.slice(1).split("&").filter(p => p && p.split("=")[0] !== name);
	if (value !== null) parameters.push(value ? `${name}=${encodeURIComponent(value)}` : name);
	setAddress(location.pathname + (parameters.length > 0 ? "?" + parameters.join("&") : "") + location.hash);
}

/** @typedef {(signal: AbortSignal) => Promise<boolean>} Opener reports success. It must stop if the signal is aborted. */

/** whileOpening runs open, and aborts any earlier opening. @param {Opener} open */
export async function whileOpening(open, addsEntry = false) {
	transition?.controller.abort();
	const own = { controller: new AbortController(), addsEntry };
	transition = own;
	try {
		const opened = await open(own.controller.signal);
		// If open has not changed the URL, this call adds the history entry instead.
		if (opened && own === transition) setAddress(location.href);
		return opened;
	} finally {
		if (own === transition) transition = null;
	}
}

/** withHistoryEntry saves the current place, and opens one that the visitor has chosen in a new entry. @param {Opener} open */
export function withHistoryEntry(open) {
	save();
	return whileOpening(open, true);
}

/**
 * trackPlaces saves the place whenever the visitor leaves an entry.
 * @param {() => Place | null} current returns what the page shows, without waiting
 * @param {() => void} open is called after Back, Forward, or a link that changes only the fragment
 */
export function trackPlaces(current, open) {
	capture = current;
	/** @param {number} id */
	const arrive = id => {
		save();
		entry = entryWith(id);
		open();
	};
	addEventListener("pagehide", save);
	addEventListener("visibilitychange", save); // a browser can discard a hidden tab without any event
	addEventListener("popstate", () => {
		const to = entryWith(history.state?.entry);
		if (to.id && (to.id !== entry.id || to.href !== entry.href)) arrive(to.id);
	});
	addEventListener("hashchange", () => {
		if (history.state) return; // popstate has handled it
		if (/^#(token|key)=/.test(location.hash)) return; // another listener takes the secret (fragment-token.js)
		if (/^#(v\d+|text|code)=/.test(location.hash)) arrive(newId()); // another script or program
		else setAddress(entry.href); // a jump within the page
	});
}
