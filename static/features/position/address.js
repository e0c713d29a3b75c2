// Converts between a position and the parameters of its address.

import { analyse } from "./planner.js";

/** @typedef {import("./planner.js").Analysis} Analysis */

/** addressOf returns the address parameters that parse to the same logs. @param {Analysis} analysis */
export const addressOf = ({ plain, query, text }) =>
	(plain ? query : `logs=${encodeURIComponent(text)}&pasted=1`);

/**
 * textOf returns the position in an address as a text, with one server per line if it can be read.
 * @param {URLSearchParams} query
 */
export async function textOf(query) {
	const logs = query.get("logs");
	if (!logs) return undefined;
	const named = { term: query.get("term"), leader: query.get("leader"), down: query.get("down") };
	const rest = Object.entries(named).map(([key, value]) => (value ? `&${key}=${value}` : "")).join("");
	const roles = ["leader", "down"].flatMap(role => query.get(role)?.match(/\d+/g)?.map(id => `S${id} ${role}`) ?? []);
	// Between logs without names, the slashes show where the prose ends, as in "1 2 / 1. Who wins?".
	const keepsSlashes = logs.includes("\n") || (/\d \/ \d/.test(logs) && /\p{L}/u.test(logs));
	const lines = [keepsSlashes ? logs : logs.replaceAll(" / ", "\n"), ...roles,
		...named.term ? [`term ${named.term}`] : []].join("\n");
	if (query.has("pasted")) return lines;
	return analyse(rest ? `logs=${logs}${rest}` : logs, true).then(({ text }) => (rest || text !== logs ? text : lines), () => lines);
}
