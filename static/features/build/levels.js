// The list of levels, which the build writes from internal/lab/levels, and their addresses.

import { LOOKS, mannered } from "../../addresses/uri.js";
import { fetchPart, why } from "../../start/parts.js";

/**
 * @typedef {object} Level
 * @property {string} id
 * @property {number} number 0 for the last test
 * @property {boolean} optional
 * @property {string} title
 * @property {string} task
 * @property {string[]} hints
 * @property {string} courseStep
 * @property {string} paperSection
 * @property {number} runs
 * @property {string} starter our file, in which this level is not solved yet
 * @property {string} solution our file, in which it is solved
 * @property {string} section the solution's section alone; empty for the last test
 * @property {string} addition the section that an optional level adds to the file
 */

/** FINAL is the ID of the last test. WATCH stands in the address of our finished Raft. */
export const FINAL = "final", WATCH = "watch";

/**
 * loadLevels returns the required levels, the last test and the optional levels, in this order.
 * @returns {Promise<Level[]>}
 */
export async function loadLevels() {
	const response = await fetchPart(new URL("../../dist/levels.json", import.meta.url)).catch(() => null);
	if (!response?.ok) throw new Error(why());
	/** @type {{levels: Level[], final: Level}} */
	const { levels, final } = await response.json();
	return [...levels.filter(level => !level.optional), final, ...levels.filter(level => level.optional)];
}

/** findLevel returns the level with an ID or number. @param {Level[]} levels @param {string} name */
export const findLevel = (levels, name) =>
	levels.find(({ id, number }) => id === name || (number > 0 && number === Number(name)));

/** levelName returns a name such as "Level 3: Grant votes". @param {Level} level */
export const levelName = ({ number, title }) => (number ? `Level ${number}: ${title}` : title);

/** addressOf returns the address of a level, or of WATCH. @param {string} id */
export const addressOf = id => mannered(`?build=${id}`, location.search, LOOKS);

/** addressedLevel returns the ID or number that the address names, or "". */
export const addressedLevel = () => (new URLSearchParams(location.search).get("build") ?? "").trim().toLowerCase();
