// Chooses the partition for the "Cut the network" button.

import { votersOf } from "../../commands/actions.js";

/**
 * halves splits the servers into two groups, putting the given server in the minority. Servers that
 * are down are assigned to the minority first, so that the majority can still elect a leader.
 * @param {View} view
 * @param {{id: number}} one usually the leader
 * @returns {number[][]}
 */
export function halves(view, one) {
	/** @type {{id: number, alive: boolean, silent: boolean}[]} */
	const nodes = view.nodes;
	const up = (/** @type {number} */ id) => Number(nodes.some(n => n.id === id && n.alive && !n.silent));
	// Neighbours on the ring come first, so that the cut is a single line.
	const distance = (/** @type {number} */ id) => (id - one.id + 1e6) % 1e6;
	/** @type {number[]} */
	const voters = votersOf(view).filter((/** @type {number} */ id) => id !== one.id);
	voters.sort((a, b) => up(a) - up(b) || distance(a) - distance(b));
	const others = [...voters, ...nodes.map(n => n.id).filter(id => id !== one.id && !voters.includes(id))];
	const few = Math.max(0, Math.floor(voters.length / 2) - 1);
	return [[one.id, ...others.slice(0, few)], others.slice(few)];
}
