// Checks whether the server that has served this page is still running. A plain request is used
// because browsers delay new websockets, by up to a minute, after several have failed.

const TIMEOUT_MILLIS = 2000;

/** The statuses with which a proxy reports that it cannot reach the server. */
const GATEWAY_ERRORS = [502, 503, 504];

/**
 * ownServerIsDown reports whether the page cannot be requested again. A server that is only slow
 * does not count as down.
 * @returns {Promise<boolean>}
 */
export async function ownServerIsDown() {
	const signal = AbortSignal.timeout(TIMEOUT_MILLIS);
	try {
		const response = await fetch(location.pathname, { method: "HEAD", cache: "no-store", signal });
		return GATEWAY_ERRORS.includes(response.status);
	} catch {
		return !signal.aborted;
	}
}

/** The advice for when that server is down. It has a condition, because other programs serve the page too. */
export const RESTART_RUN = "If you have stopped raftarium run, start it again.";
