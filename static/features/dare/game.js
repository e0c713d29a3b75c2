// What the dare makes of the cluster that is shown: what a move asks for, whether a write is lost,
// and what saved it.

import { isolated, leaderOf, most } from "../../commands/actions.js";

/** @typedef {{id: number, name: string, alive: boolean, paused: boolean, role: string}} Server */

/**
 * @typedef {object} View what is used here of panels/view.js
 * @property {Server[]} nodes
 * @property {any[]} links
 * @property {{check: string, text: string, at: number}[]} violations
 * @property {{rows: {id: number, cells: {i: number, t: number, w?: string}[]}[],
 *	lost?: {index: number, term: number}}} log
 */

/** What a player can do to a server. A second time undoes it. */
export const MOVES = [
	{ move: "kill", text: "Kill", icon: "kill" },
	{ move: "cut", text: "Cut off", icon: "cut" },
	{ move: "pause", text: "Pause", icon: "pause" },
	{ move: "campaign", text: "Elect", icon: "vote" },
];

/**
 * moveAt is the command that a move is at a server: one, so that it counts once.
 * @param {string} move
 * @param {Server} server
 * @param {View} view
 */
export function moveAt(move, server, view) {
	const node = server.id;
	if (move === "cut") return { type: "partition", groups: sides(node, view) };
	if (move === "kill" && !server.alive) return { type: "restart", node };
	if (move === "pause" && server.paused) return { type: "resume", node };
	return { type: move, node };
}

// Those that are cut off are alone, and all others together.
/** @param {number} node @param {View} view */
function sides(node, view) {
	const alone = view.nodes.map(n => n.id).filter(id => isolated(view, id) !== (id === node));
	const others = view.nodes.map(n => n.id).filter(id => !alone.includes(id));
	return [others, ...alone.map(id => [id])].filter(group => group.length > 0);
}

/** moveCount is a number of moves in words. @param {number} moves */
export const moveCount = moves => (moves === 1 ? "1 move" : `${moves} moves`);

/** What may not be done here: no rule saves what most disks have lost. */
export const BARRED = ["wipe", "disk"];

/** lost is the broken promise that says that a confirmed write is gone; nothing while none is.
 * @param {Pick<View, "violations">} view */
export const lost = ({ violations }) => violations.find(v => v.check === "writesKept");

/** placeIn is where the write stood that a violation is about. @param {string} text */
export function placeIn(text) {
	const [, index, term] = /(?:index|entry) (\d+) of term (\d+)/.exec(text) ?? [];
	return { index: Number(index), term: Number(term) };
}

/** placeOf is where the lost write stood whose loss is easiest to see. @param {View} view */
export const placeOf = view => view.log.lost ?? placeIn(lost(view)?.text ?? "");

/**
 * remains is what each server has at the place of a write: {name, entry, term, kept}.
 * @param {View} view
 * @param {{index: number, term: number}} place
 */
export const remains = (view, { index, term }) => view.nodes.map(({ id, name }) => {
	const cell = view.log.rows.find(r => r.id === id)?.cells.find(c => c.i === index);
	return { name, entry: cell?.w ?? "", term: cell?.t ?? 0, kept: cell?.t === term };
});

/**
 * saviour says in two sentences why no write was lost.
 * @param {View} view
 * @param {number} first the server that led when the game began
 */
export function saviour(view, first) {
	const of = view.nodes.length, need = most(of);
	const there = view.nodes.filter(n => n.alive && !n.paused && !isolated(view, n.id));
	if (there.length < need) {
		return "Without a majority this cluster confirms no writes, so there is none to lose. "
			+ `What it confirmed before is on the disks of ${need} of ${of} servers.`;
	}
	const rule = `A write is confirmed when ${need} of ${of} servers have it on disk. `;
	return rule + (leaderOf(view)?.id === first
		? "A server that was killed comes back with its disk, and one that was cut off gets what it "
			+ "missed."
		: `A new leader needs ${need} votes, and a server that has the write does not vote for a `
			+ "server that lacks it.");
}
