// Builds the sentence on the welcome screen that describes the result of the user's last action.

import { anyCut, linked, most } from "../../commands/actions.js";

/** @typedef {{id: number, name: string, known: boolean, alive: boolean, role: string, term: number,
 *	commitIndex: number}} Server */
/** @typedef {{nodes: Server[], links: any[], log: {rows: any[]}}} View */

/**
 * @typedef {object} Action something that the user did
 * @property {"kill" | "restart" | "cut" | "heal" | "write"} kind
 * @property {string} [name] the server that was killed or restarted, or that received the write
 * @property {string} [write] such as "a = 1"
 * @property {boolean} [committed] the write has been committed
 * @property {Server} [leader] the result of workingLeader just before the action
 */

/** @param {View} view @param {Server} server */
const reachesMajority = (view, server) => server.alive
	&& view.nodes.filter(n => n.alive && linked(view, server.id, n.id)).length >= most(view.nodes.length);

/**
 * workingLeader returns the leader that can reach a majority, or undefined.
 * @param {View} view
 */
export const workingLeader = view => view.nodes
	.filter(n => n.role === "leader" && reachesMajority(view, n)).sort((a, b) => b.term - a.term)[0];

/**
 * change compares two views and returns the fault or repair that happened between them, or null.
 * @param {View} before
 * @param {View} view
 * @returns {Action | null}
 */
export function change(before, view) {
	const leader = workingLeader(before);
	const server = view.nodes.find((n, i) => before.nodes[i]?.known && before.nodes[i].alive !== n.alive);
	if (server) return { kind: server.alive ? "restart" : "kill", name: server.name, leader };
	if (anyCut(before) === anyCut(view)) return null;
	return { kind: anyCut(view) ? "cut" : "heal", leader };
}

/**
 * story returns a sentence that describes the result of an action so far.
 * @param {Action} action @param {View} view
 */
export function story(action, view) {
	if (!view.nodes.some(n => reachesMajority(view, n))) {
		return "No three of the five servers can reach each other. Without a majority, Raft accepts no "
			+ "writes rather than let the copies disagree.";
	}
	const leader = workingLeader(view);
	const same = leader !== undefined && leader.term === action.leader?.term;
	switch (action.kind) {
	case "kill":
		if (!leader) return `${action.name} is down. The others notice the silence and elect a new leader.`;
		return same ? `${action.name} is down. The others are still a majority, so they carry on.`
			: `${action.name} is down. The others have elected ${leader.name}, and no confirmed write was lost.`;
	case "restart":
		return `${action.name} is back with what it had saved. The leader sends it the entries that it missed.`;
	case "cut":
		if (!leader) return "The network is cut, and the leader is on the smaller side. The larger side elects its own leader.";
		return same ? "The network is cut, but the leader still reaches a majority, so it carries on."
			: `${leader.name} now leads the larger side. The smaller side cannot confirm any write, so the two never contradict each other.`;
	case "heal":
		return healed(view, leader);
	default:
		return written(action, view);
	}
}

/** @param {View} view @param {Server | undefined} leader */
function healed(view, leader) {
	if (leader && view.nodes.every(n => !n.alive || n.term <= leader.term)) {
		return `The network is healed. ${leader.name} leads, and makes every log match its own.`;
	}
	return "The network is healed. Servers that were cut off kept starting elections, so there is one more "
		+ "before things settle.";
}

/** @param {Action} action @param {View} view */
function written(action, view) {
	const { name, write } = action;
	const server = /** @type {Server} */ (view.nodes.find(n => n.name === name));
	const cells = view.log.rows.find(r => r.id === server.id)?.cells ?? [];
	// Cache the result, because the view contains only the newest log entries.
	action.committed ||= cells.some((/** @type {any} */ c) => c.w === write && c.i <= server.commitIndex);
	if (action.committed) {
		return `${write} is committed (solid border): the leader has heard that a majority saved it. It can no longer be lost.`;
	}
	if (!reachesMajority(view, server)) return `${name} cannot reach a majority, so it cannot confirm ${write}.`;
	return `${name} adds ${write} to its log and sends copies to the others.`;
}
