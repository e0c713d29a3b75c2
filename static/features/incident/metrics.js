// Stores the metrics that a live cluster sends, for the charts of the incident view.

/**
 * @typedef {object} Measured a sample of a server's metrics (server/internal/hub/timeseries)
 * @property {number} at Unix time in microseconds
 * @property {number} node
 * @property {Record<string, number>} values
 */

const RETENTION_MICROS = 6e8;

/** @type {{stream: number, uris: Set<string>, measured: Measured[]}} a stream can use several addresses */
const stored = { stream: 0, uris: new Set(), measured: [] };

const withoutFragment = (/** @type {string} */ uri) => uri.split("#")[0];

/**
 * take stores the metrics received from a cluster, and refreshes the panels.
 * @param {string} uri the cluster's URI
 * @param {number} stream changes with the cluster, also if that has the same URI
 * @param {Measured[]} measured
 * @param {{refresh: () => void}} board
 */
export function take(uri, stream, measured, board) {
	if (stored.stream !== stream) Object.assign(stored, { stream, uris: new Set(), measured: [] });
	stored.uris.add(withoutFragment(uri));
	const last = stored.measured.at(-1)?.at ?? 0; // the server resends all samples after a reconnect
	stored.measured.push(...measured.filter(m => m.at > last));
	const now = stored.measured.at(-1)?.at ?? 0;
	stored.measured = stored.measured.filter(m => m.at > now - RETENTION_MICROS);
	board.refresh();
}

/** measured returns the last ten minutes of a cluster's metric samples, oldest first. */
export const measured = (/** @type {string} */ uri) => (stored.uris.has(withoutFragment(uri)) ? stored.measured : []);
