// The settings in which two side-by-side runs can differ, and their labels.

/** @typedef {import("../../page/checkpoint.js").Settings} Settings */
/** @typedef {{other: string, name: string, note: string}} Choice other is the URL's compare= value */

/** @type {Record<keyof Settings, Record<"on" | "off", [name: string, note: string]>>} */
const SWITCHES = {
	preVote: {
		on: ["With pre-vote", "A server that was cut off returns without disturbing the leader."],
		off: ["Without pre-vote", "A server that was cut off returns with a higher term."],
	},
	checkQuorum: {
		on: ["With CheckQuorum", "A leader that is cut off steps down."],
		off: ["Without CheckQuorum", "A leader that is cut off does not notice it."],
	},
	leaseReads: {
		on: ["With lease reads", "The leader answers reads without asking the others first."],
		off: ["Without lease reads", "The leader checks with a majority before it answers a read."],
	},
};

const KEYS = /** @type {(keyof Settings)[]} */ (Object.keys(SWITCHES));

/**
 * choices returns the alternative settings that a run can be compared with.
 * @param {Settings} settings
 * @param {string} engine empty for Raftarium's Raft core; etcd's core is simulated without leases
 * @returns {Choice[]}
 */
export function choices(settings, engine) {
	const all = KEYS.filter(key => key !== "leaseReads" || !engine)
		.filter(key => valid({ ...settings, [key]: !settings[key] }))
		.map(key => {
			const value = settings[key] ? "off" : "on", [name, note] = SWITCHES[key][value];
			return { other: `${key}=${value}`, name, note };
		});
	if (settings.preVote && settings.checkQuorum && !settings.leaseReads) {
		all.splice(2, 0, { other: "preVote=off&checkQuorum=off", name: "Without both",
			note: "Elections as in Figure 2 of the paper." });
	}
	return all;
}

/**
 * valid reports whether raft.Config accepts this combination of settings.
 * @param {Settings} settings
 */
const valid = ({ preVote, checkQuorum, leaseReads }) => !leaseReads || (preVote && checkQuorum);

/**
 * labels returns a list of headings for each of two runs, naming the settings in which it differs
 * from the other run.
 * @param {{query: string, settings: Settings}[]} runs
 * @returns {string[][]} both lists are empty if the runs have the same settings
 */
export function labels(runs) {
	const [one, two] = runs.map(({ query, settings }) => {
		const get = (/** @type {string} */ key) => new URLSearchParams(query).get(key);
		const bug = get("bug") || get("scenario")?.endsWith("-bug");
		return [
			...KEYS.map(key => SWITCHES[key][settings[key] ? "on" : "off"][0]),
			get("engine") === "etcd" ? "With etcd’s engine" : "With Raftarium’s engine",
			bug ? "With the bug" : "With the correct rule",
			`Seed ${get("seed") ?? 7}`,
			`${get("nodes") ?? 5} servers`,
		];
	});
	return [one.filter((text, i) => text !== two[i]), two.filter((text, i) => text !== one[i])];
}
