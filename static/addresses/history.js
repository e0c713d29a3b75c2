// Writes the browser's history for all modes. Opening a run, lesson or cluster adds an entry;
// actions within it, such as killing a server, do not. A page in a frame never adds one.
//
// history.state has the entry's ID. The entry's record is saved in sessionStorage when the visitor
// leaves the entry, because history.state can no longer be changed after Back or Forward.

import { markdownSafe } from "./markdown.js";
import { readRecord, writeRecord } from "./place-records.js";
import { mannered, withScript } from "./uri.js";

/** @typedef {import("../page/place.js").Place} Place */

const FRAMED = window.parent !== window;
const SECRET = /(#|%23)(token|key)(=|%3D)[^&]*/gi;

/** How long to wait before the address is set again, after the browser has refused that. */
const RETRY_MILLIS = 3000;

/** @type {{address: string, timer: number} | null} the address that the browser has refused */
let retry = null;

function cancelRetry() {
	clearTimeout(retry?.timer);
	retry = null;
}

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

/** @param {unknown} key @param {Place} place */
const write = (key, place) => writeRecord(key, { href: entry.href, place });

/**
 * changeHistory reports whether the browser has accepted a change. Safari throws after 100 changes
 * in a few seconds. The page then carries on, and the current entry gets the address later.
 * @param {"pushState" | "replaceState"} method @param {object} state @param {string} address
 */
function changeHistory(method, state, address) {
	cancelRetry();
	try {
		history[method](state, "", address);
		return true;
	} catch (error) {
		const isThrottled = error instanceof DOMException && error.name === "SecurityError";
		if (!isThrottled) throw error;
		retry = { address, timer: window.setTimeout(() => replaceEntry(address), RETRY_MILLIS) };
		return false;
	}
}

/** replaceEntry sets the URL and the ID of the current entry, unless it has them. @param {string} address */
function replaceEntry(address) {
	const isCurrent = new URL(address, location.href).href === location.href && history.state?.entry === entry.id;
	if (isCurrent) cancelRetry();
	else changeHistory("replaceState", { ...history.state, entry: entry.id }, address);
	entry = entryWith(entry.id);
}

function save() {
	const place = transition ? null : capture();
	if (!place) return;
	write(entry.id, place);
	if (place.uri.startsWith("sim:")) write(SIMULATION, place);
}

/** savedPlace returns the place of the current entry, as it was when the visitor left it, or null. */
export function savedPlace() {
	const record = readRecord(entry.id);
	return record?.href === entry.href ? record.place : null;
}

/** lastSimulation returns the record of the last simulation that the visitor has left, or null. */
export const lastSimulation = () => readRecord(SIMULATION);

/** previousQuery returns the query that the previous entry had when the current one was added. */
export const previousQuery = () => new URLSearchParams(history.state?.from);

/** addEntry saves the current place, and adds an entry. @param {string} address @param {Place} [place] its record */
export function addEntry(address, place) {
	save();
	if (transition) transition.addsEntry = false;
	if (FRAMED) {
		replaceEntry(address);
	} else {
		replaceEntry(location.href); // it has no ID if nothing could be opened
		const state = { entry: newId(), from: new URL(entry.href).search };
		if (changeHistory("pushState", state, address)) entry = entryWith(state.entry);
	}
	if (place) write(entry.id, place);
}

/** setAddress changes the current entry's URL. The first call inside withHistoryEntry adds an entry. @param {string} address */
export function setAddress(address) {
	if (transition?.addsEntry) addEntry(address);
	else replaceEntry(address);
}

/**
 * markWelcome records that the current entry shows the welcome screen. Its URL may not say so: "/" opens
 * Explore once the visitor has been there. start/before-paint.js reads the mark.
 */
export function markWelcome() {
	if (!history.state?.welcome) changeHistory("replaceState", { ...history.state, welcome: true }, location.href);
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
		if (opened && own === transition) setAddress(retry?.address ?? location.href);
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
		cancelRetry(); // it would set the URL of the entry that the visitor has left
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
		if (/^#(token|key)=/.test(location.hash)) return; // another listener takes the secret (address-key.js)
		if (/^#(v\d+|text|code)=/.test(location.hash)) arrive(newId()); // another script or program
		else setAddress(entry.href); // a jump within the page
	});
}
