// Stores what the simulation engine reports about each run: its settings, and a link that replays
// all commands so far. Reload and the Back button restore the run from that link.

/** @typedef {{preVote: boolean, checkQuorum: boolean, leaseReads: boolean}} Settings */
/** @typedef {{settings?: Settings, link?: string | null}} Report link is null if it got too long */

/** @type {Map<string, Report>} keyed by the simulation's URI */
const reports = new Map();

const MAX_REPORTS = 4; // more than one, because the current run stays open if opening another fails

/**
 * report stores an update from the engine. An update with settings starts a new run and replaces
 * the previous report.
 * @param {string} uri
 * @param {Report} update
 */
export function report(uri, update) {
	const known = update.settings ? {} : reports.get(uri);
	reports.delete(uri);
	reports.set(uri, { ...known, ...update });
	if (reports.size > MAX_REPORTS) reports.delete([...reports.keys()][0]);
}

/**
 * reported returns the latest report for a simulation; each update creates a new object. Older
 * engine versions send no reports.
 * @param {string} uri
 */
export const reported = uri => reports.get(uri);

/**
 * settingsOf returns the settings of a simulation. Until the engine has reported them, they are
 * read from the URI.
 * @param {string} uri
 * @returns {Settings}
 */
export const settingsOf = uri => reports.get(uri)?.settings ?? {
	preVote: !uri.includes("preVote=off"),
	checkQuorum: !uri.includes("checkQuorum=off"),
	leaseReads: uri.includes("leaseReads=on"),
};
