// The texts of the rows that the event list and the incident view share.

import { second } from "../../text/format.js";

/** @typedef {NonNullable<View["events"]["episodes"]>[number]} Row */

/**
 * rowText returns the text of a row after its title or its server's name.
 * @param {Row} row
 */
export function rowText(row) {
	const text = row.also ? `${row.text} (same event on ${row.also})` : row.text;
	return (row.times ?? 1) > 1 ? `${text} (${row.times} times)` : text;
}

/**
 * reachText says how far back the rows of a live cluster reach. It is empty for any other source.
 * @param {View} view
 */
export const reachText = ({ events: { reach }, source: { epoch } }) =>
	(reach === undefined ? "" : `This history reaches back to ${second(epoch + reach)}.`);
