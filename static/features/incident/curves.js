// Sparklines of server metrics. Each metric uses the same scale for all servers, so that they can
// be compared.

import { grouped, span } from "../../text/format.js";

/** @import { Measured } from "./metrics.js" */

const STALE_MICROS = 12e6; // after two missed samples, the last one is not shown as the current value
const UNITS = ["B", "KB", "MB", "GB", "TB"];

/** bytes formats a size with a decimal unit, such as "1.5 MB". */
export function bytes(/** @type {number} */ n) {
	const unit = Math.min(UNITS.length - 1, Math.floor(Math.log10(Math.max(1, n)) / 3));
	const size = n / 1000 ** unit;
	return (size < 10 && unit > 0 ? size.toFixed(1) : Math.round(size)) + " " + UNITS[unit];
}

const seconds = (/** @type {number} */ s) => span(Math.round(s * 1e6));

/**
 * CURVES lists the charted metrics, by their names in server/internal/hub/timeseries.
 * @type {{name: string, text: string, hint: string, say: (n: number) => string}[]}
 */
export const CURVES = [
	{ name: "writes", text: "Writes/s", hint: "Successful writes that clients sent to this server",
		say: n => grouped(Math.round(n)) },
	{ name: "failed", text: "Failed/s", hint: "Requests that this server refused, or answered without a result",
		say: n => grouped(Math.ceil(n)) },
	{ name: "latency", text: "Write latency", hint: "99th percentile", say: seconds },
	{ name: "fsync", text: "fsync time", hint: "99th percentile", say: seconds },
	{ name: "lag", text: "Entries behind", hint: "Entries that this server has not confirmed to the leader",
		say: n => grouped(n) },
	{ name: "free", text: "Disk free", hint: "For etcd, the space left in its quota", say: bytes },
	{ name: "memory", text: "Memory", hint: "Memory used by the process", say: bytes },
	{ name: "cpu", text: "CPU", hint: "100 % is one core", say: n => Math.round(n * 100) + " %" },
];

/**
 * axis returns the time range that all charts share, in microseconds since 1970, and x, which maps
 * a time to 0 to 100.
 * @param {Measured[]} measured
 */
export function axis(measured) {
	const from = measured[0]?.at ?? 0, length = Math.max(6e7, (measured.at(-1)?.at ?? 0) - from);
	return { from, to: from + length, x: (/** @type {number} */ at) => 100 * (at - from) / length };
}

/**
 * curves returns a chart for each metric that a server has reported: its latest value as text, and
 * its points, with x from 0 to 100 and y from 0 to 1.
 * @param {Measured[]} measured
 * @param {number} node
 * @param {number} [lag] the lag that the stage shows, which replaces the older one of the metrics
 * @param {number} [now] the present in microseconds since 1970, or Infinity if nothing is known of it
 */
export function curves(measured, node, lag, now = measured.at(-1)?.at ?? 0) {
	const { x } = axis(measured);
	return CURVES.flatMap(curve => {
		const own = measured.filter(m => m.node === node && curve.name in m.values);
		if (own.length === 0) return [];
		const top = Math.max(...measured.map(m => m.values[curve.name] ?? 0)) || 1;
		const points = own.map(m => [x(m.at), m.values[curve.name] / top]);
		const last = own[own.length - 1], old = last.at < now - STALE_MICROS;
		if (curve.name === "lag" && lag !== undefined) return [{ ...curve, points, now: curve.say(lag) }];
		if (curve.name === "lag" && last !== measured.findLast(m => m.node === node)) {
			return [{ ...curve, points, now: "unknown" }]; // no leader has reached it since
		}
		// A latency exists only for an interval with successful writes.
		const isOver = curve.name === "latency" && last !== measured.findLast(m => m.node === node);
		return [{ ...curve, points, now: old || isOver ? "–" : curve.say(last.values[curve.name]) }];
	});
}
