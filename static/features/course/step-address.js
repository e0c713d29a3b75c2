// Keeps the course's current step in the URL, the browser's history and localStorage.

import { addEntry, previousQuery, setQuery } from "../../addresses/history.js";
import { mannered } from "../../addresses/uri.js";
import { rememberStep } from "../../panels/progress.js";

/** addressedStep returns the step that the URL names, or "". */
export const addressedStep = () => new URLSearchParams(location.search).get("course") ?? "";

/**
 * HistoryMode says whether a step gets a new history entry, replaces the current one, or keeps the
 * URL because it is only being replayed.
 * @typedef {"push" | "replace" | "keep"} HistoryMode
 */

/**
 * showAddress sets the URL to a step.
 * @param {string} id
 * @param {HistoryMode} mode
 */
export function showAddress(id, mode) {
	if (mode === "keep") return;
	if (mode === "push" && id !== addressedStep()) addEntry(mannered(`?course=${id}`, location.search));
	else setQuery(`?course=${id}`);
	rememberStep(id);
}

/**
 * cameFrom reports whether the previous history entry is the given step.
 * @param {string} id
 */
export const cameFrom = id => previousQuery().get("course") === id;
