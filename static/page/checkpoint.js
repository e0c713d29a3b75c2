// What the engine has reported of the simulation that is shown: its settings, and a link that
// repeats all commands so far. A reload and the browser's Back restore the run from that link.

/** @typedef {{preVote: boolean, checkQuorum: boolean, leaseReads: boolean}} Settings */
/** @typedef {{settings?: Settings, link?: string | null}} Report link is null if it got too long */

/** @type {Map<string, Report>} by the uri of the simulation */
const reports = new Map();

const KEPT = 4; // a run stays on the screen while others fail to open

/**
 * report stores what an engine says. It sends the settings first, when it opens a simulation.
 * @param {string} uri
 * @param {Report} update
 */
export function report(uri, update) {
	const known = update.settings ? {} : reports.get(uri);
	reports.delete(uri);
	reports.set(uri, { ...known, ...update });
	if (reports.size > KEPT) reports.delete([...reports.keys()][0]);
}

/**
 * reported returns a new object after each report. Engines of earlier versions report nothing.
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
