// Support for the browser's Back and Forward buttons. Opening a run, lesson or cluster creates a
// history entry; actions within it, such as killing a server, do not.

import { markdownSafe } from "./markdown.js";
import { reloadFromAddress } from "./reload.js";
import { withScript } from "./uri.js";

/**
 * Place describes what the page was showing when the user navigated away, so that it can be
 * restored.
 * @typedef {object} Place
 * @property {string} uri
 * @property {string} [link] a share link that replays the run, including the user's commands
 * @property {string} [name] the name of the lesson
 * @property {number} [at] the playback position in microseconds
 * @property {boolean} [playing]
 * @property {{type: string, text?: string}} [intent] reopens a mode, such as a level of the dare
 * @property {{name: string, left: number}} [left] the lesson that the run branched from, and when
 * @property {false | {lesson: {name: string, left?: number} | null, saved: object | null}} [branched] see page/branches.js
 * @property {boolean} [lost] the run's commands do not fit into a link
 */

/** @type {Map<number, Place>} keyed by the entry ID stored in history.state */
const places = new Map();

/** @type {{entered: boolean} | null} set while withHistoryEntry is running */
let pendingChoice = null;

let currentEntry = 0; // ID of the current history entry

const entryId = () => history.state?.entry;

/**
 * setAddress changes the page's URL. The first change inside withHistoryEntry pushes a new history
 * entry; any other change replaces the current entry.
 * @param {string} query
 */
export function setAddress(query) {
	const old = location.href, address = markdownSafe(withScript(query));
	const { href } = new URL(address, old);
	// An embedded page must not add entries to the history of its parent.
	if (!pendingChoice || pendingChoice.entered || href === old || window.parent !== window) {
		return history.replaceState(history.state, "", address);
	}
	pendingChoice.entered = true;
	currentEntry = Date.now();
	history.pushState({ entry: currentEntry }, "", address);
}

/**
 * withHistoryEntry saves the current place and runs act, which opens something that the user chose.
 * If act calls setAddress, the new URL gets its own history entry.
 * @template T
 * @param {() => Place} place returns what the page is showing now
 * @param {() => Promise<T>} act
 * @returns {Promise<T>}
 */
export async function withHistoryEntry(place, act) {
	places.set(currentEntry, place());
	const ownChoice = pendingChoice = { entered: false };
	try {
		return await act();
	} finally {
		if (pendingChoice === ownChoice) pendingChoice = null;
	}
}

/**
 * onPopState calls show with the saved place whenever the user presses Back or Forward.
 * @param {() => Place} place returns what the page is showing now
 * @param {(place: Place) => void} show
 */
export function onPopState(place, show) {
	currentEntry = entryId() ?? Date.now();
	history.replaceState({ entry: currentEntry }, "");
	addEventListener("popstate", () => {
		const to = entryId();
		// An entry without an ID comes from a jump to an anchor within the page.
		if (to === undefined) return history.replaceState({ entry: currentEntry }, "");
		if (to === currentEntry) return;
		const from = currentEntry;
		currentEntry = to;
		pendingChoice = null;
		places.set(from, place());
		const known = places.get(to);
		if (known) show(known);
		else reloadFromAddress(); // the saved places were lost in a reload; only the URL remains
	});
}
