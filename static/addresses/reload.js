// Preserves the current run, including the user's commands and the lesson step, across a page
// reload, Back and Forward. Each history entry has its state in sessionStorage, so that the URL stays short.

/** @typedef {import("./history.js").Place} Place */

const KEY = "raftarium.watched"; // older versions saved under this key without a suffix; it is still read after a site update
const entryKey = () => `${KEY}.${history.state?.entry}`;

let saveOnExit = true; // false during reloadFromAddress

/**
 * saveForReload saves the result of place() to sessionStorage whenever the page is unloaded.
 * @param {() => Place} place
 */
export function saveForReload(place) {
	addEventListener("beforesiteupdate", e => {
		if (place().lost) e.preventDefault(); // the run has too many actions to be restored
	});
	addEventListener("pagehide", () => {
		try {
			sessionStorage.removeItem(KEY);
			if (saveOnExit) sessionStorage.setItem(entryKey(), JSON.stringify({ href: location.href, place: place() }));
			else sessionStorage.removeItem(entryKey());
		} catch { /* Storage is blocked, so a reload starts from the URL. */ }
	});
}

/** reloadFromAddress reloads the page from its URL and discards the saved state. */
export function reloadFromAddress() {
	saveOnExit = false;
	location.reload();
}

/**
 * savedPlace returns the place saved for this URL if the page was loaded by a reload, Back or
 * Forward. Otherwise it returns null.
 * @returns {Place | null}
 */
export function savedPlace() {
	const [arrival] = performance.getEntriesByType("navigation");
	if (/** @type {PerformanceNavigationTiming} */ (arrival)?.type === "navigate") return null;
	try {
		const { href, place } = JSON.parse(sessionStorage.getItem(entryKey()) ?? sessionStorage.getItem(KEY) ?? "{}");
		return href === location.href ? place : null;
	} catch {
		return null;
	}
}

/** reloadForOtherScripts reloads the page when its fragment changes, because that carries its script. */
export function reloadForOtherScripts() {
	addEventListener("hashchange", e => {
		const { oldURL } = /** @type {HashChangeEvent} */ (e);
		if (/^#\w+$/.test(location.hash)) history.replaceState(history.state, "", oldURL); // a jump within the page
		else reloadFromAddress();
	});
}
