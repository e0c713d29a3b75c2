// The rules of the dare, a game in which the player injects faults to lose a write. This module
// converts moves to commands, detects lost writes, and explains why a write survived.

import { isolated, leaderOf } from "../../commands/actions.js";

/** MOVES lists the moves. Repeating kill, cut or pause on the same server undoes it. */
export const MOVES = [
	{ move: "kill", text: "Kill", icon: "kill" },
	{ move: "cut", text: "Cut off", icon: "cut" },
	{ move: "pause", text: "Pause", icon: "pause" },
	{ move: "campaign", text: "Elect", icon: "vote" },
];

/**
 * moveAt returns the command for a move on a server. It is always a single command, because the
 * game counts commands.
 * @param {string} move
 * @param {Server} server
 * @param {View} view
 */
export function moveAt(move, server, view) {
	const node = server.id;
	if (move === "cut") return { type: "partition", groups: toggleIsolation(node, view) };
	if (move === "kill" && !server.alive) return { type: "restart", node };
	if (move === "pause" && server.paused) return { type: "resume", node };
	return { type: move, node };
}

// Returns the partition after toggling node's isolation: one group per isolated server, and one
// group for the rest.
/** @param {number} node @param {View} view */
function toggleIsolation(node, view) {
	const alone = view.nodes.map(n => n.id).filter(id => isolated(view, id) !== (id === node));
	const others = view.nodes.map(n => n.id).filter(id => !alone.includes(id));
	return [others, ...alone.map(id => [id])].filter(group => group.length > 0);
}

/**
 * healsDrawnCut reports whether a command is a partition that would heal a link between two servers of
 * which neither is isolated.
 * @param {{groups?: number[][]}} command @param {View} view
 */
export const healsDrawnCut = ({ groups = [] }, view) => view.links.some(({ from, to, cut }) => cut
	&& !isolated(view, from) && !isolated(view, to) && groups.some(group => group.includes(from) && group.includes(to)));

/**
 * moveCount formats a count as "1 move" or "N moves".
 * @param {number} moves
 */
export const moveCount = moves => (moves === 1 ? "1 move" : `${moves} moves`);

/** ALLOWED lists the commands of the game. A correct Raft loses no write under any of them. */
export const ALLOWED = ["kill", "restart", "pause", "resume", "cut", "heal", "partition", "healAll", "propose",
	"campaign", "link", "read", "transfer", "change", "clock", "message", "snapshot", "set"];

/**
 * FORBIDDEN lists the commands that are not allowed because Raft cannot survive data loss on a
 * majority of disks.
 */
export const FORBIDDEN = ["wipe", "disk"];

/**
 * lost returns the violation that reports a lost acknowledged write, or undefined.
 * @param {Pick<View, "violations">} view
 */
export const lost = ({ violations }) => violations.find(v => v.check === "writesKept");

/**
 * placeOf returns the log index and term of the lost write that is easiest to see in the picture.
 * @param {View} view
 */
export const placeOf = view => view.log.lost ?? view.log.reported ?? { index: 0, term: 0 };

/**
 * entriesAt returns each server's entry at the index of a write. kept is true if the entry is that
 * write.
 * @param {View} view
 * @param {{index: number, term: number}} place
 */
export const entriesAt = (view, { index, term }) => view.nodes.map(({ id, name }) => {
	const cell = view.log.rows.find(r => r.id === id)?.cells.find(c => c.i === index);
	return { name, entry: cell?.w ?? "", term: cell?.t ?? 0, kept: cell?.t === term };
});

/**
 * survivalText explains in two sentences why no write was lost.
 * @param {View} view
 * @param {number} first the ID of the leader at the start of the game
 */
export function survivalText(view, first) {
	const of = view.nodes.length, need = view.group.majority;
	if (view.bears.more < 0) return `${view.bears.text} Without a majority, Raft confirms no write that it could lose.`;
	const rule = `A write is confirmed when ${need} of ${of} servers have it on disk. `;
	return rule + (leaderOf(view)?.id === first
		? "A server that was killed comes back with its disk, and one that was cut off gets what it "
			+ "missed."
		: `A new leader needs ${need} votes, and a server that has the write does not vote for a `
			+ "server that lacks it.");
}
