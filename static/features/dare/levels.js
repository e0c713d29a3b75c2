// The levels of the fault-injection game (the dare). All use the same three-server cluster: first
// with correct Raft, then with one historical bug from the museum enabled. static/dare_test.go
// checks that each buggy level can be won, and finds no win against correct Raft.

/**
 * @typedef {object} Level
 * @property {string} bug the name of a bug in the museum; empty for correct Raft
 * @property {string} rule describes the rule that the bug disables
 * @property {string} section the section of the Raft paper that states the rule
 * @property {string} hint shown after a failed attempt
 */

/** MAX_MOVES is the number of moves in a game. */
export const MAX_MOVES = 5;

const CLUSTER = "sim:?nodes=3&seed=7&store=file&machine=kv&scenario=first&clients=4";

/**
 * LEVELS starts with correct Raft, followed by bugs that are easy to trigger.
 * @type {Level[]}
 */
export const LEVELS = [
	{ bug: "", rule: "", section: "", hint: "" },
	{ bug: "never-truncates", section: "5.3",
		rule: "One rule is off now: a server keeps its own entries even if the leader has different ones.",
		hint: "Cut off the leader. Wait until another server leads and both leaders have new entries, then reconnect them." },
	{ bug: "log-not-compared", section: "5.4.1",
		rule: "One rule is off now: servers vote for any candidate, even if its log lacks entries.",
		hint: "Cut off a follower for a while. Then help it to become the leader." },
	{ bug: "log-compared-by-length", section: "5.4.1",
		rule: "One rule is off now: the longer log wins an election, even if its entries are "
			+ "older.",
		hint: "Cut off the leader. As soon as another server leads, cut off that one, then "
			+ "reconnect the first." },
];

/**
 * uriOf returns the URI of a level's simulation.
 * @param {Level} level
 */
export const uriOf = level => CLUSTER + (level.bug && "&bug=" + level.bug);

/**
 * levelOf returns the level for a bug name or simulation URI. It defaults to the first level.
 * @param {string} text
 */
export const levelOf = text => LEVELS.find(({ bug }) =>
	bug && (text === bug || text.includes("bug=" + bug))) ?? LEVELS[0];

/**
 * nextOf returns the next level, wrapping around after the last.
 * @param {Level} level
 */
export const nextOf = level => LEVELS[(LEVELS.indexOf(level) + 1) % LEVELS.length];
