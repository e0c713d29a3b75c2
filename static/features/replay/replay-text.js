// The words for the steps of a slow-motion replay.

import { span } from "../../text/format.js";

/** @typedef {{after: number, what: string, node: number}} Step */

/** @type {Record<string, (name: string) => string>} by the What of a player.ReplayStep */
const STEPS = {
	invoked: () => "You send the request",
	requested: name => `${name} receives the request`,
	append: name => `${name} sends entries to save`,
	saved: name => `${name} has saved its log`,
	committed: name => `${name} commits: a majority has it`,
	answered: name => `${name} sends the answer`,
	returned: () => "You receive the answer",
	commit: name => `${name} announces the commit`,
	confirm: name => `${name} checks that it still leads`,
	read: name => `${name} asks the leader first`,
	down: name => `${name} goes down`,
	transfer: name => `${name} hands over the leadership`,
	preVote: name => `${name} asks whether it could win`,
	preVoteReply: name => `${name} would vote for it`,
	vote: name => `${name} asks for votes`,
	voteReply: name => `${name} gives its vote`,
	no: name => `${name} says no`,
	won: name => `${name} wins with a majority`,
	announce: name => `${name} announces that it leads`,
	heartbeat: name => `${name} sends a heartbeat`,
	mismatch: name => `${name} reports missing entries`,
	truncated: name => `${name} erases conflicting entries`,
	snapshot: name => `${name} sends its snapshot`,
	installed: name => `${name} installs the snapshot`,
	reply: name => `${name} acknowledges`,
	other: name => `${name} sends a message`,
};

/** @param {Step} step @param {{id: number, name: string}[]} nodes */
export const stepText = ({ what, node }, nodes) =>
	(STEPS[what] ?? STEPS.other)(nodes.find(n => n.id === node)?.name ?? "");

/** stepTime returns the real time of a step since the start of the replay. @param {Step} step */
export const stepTime = ({ after }) => (after < 1e6 ? `${(after / 1000).toFixed(1)} ms` : span(after));

/**
 * durationText says how long the operation really took. It names the moment that was measured,
 * because a replay also shows later steps, such as the announcement of a commit.
 * @param {{kind: string, took: number}} replay
 */
export function durationText({ kind, took }) {
	if (took <= 1) return ""; // its events reached the hub late, and have lost their times
	if (kind === "write" || kind === "read") return `Answered in ${span(took)}.`;
	return kind === "election" ? `Elected in ${span(took)}.` : `Caught up in ${span(took)}.`;
}
