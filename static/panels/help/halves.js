// Chooses the partition for the "Cut the network" button.

import { votersOf } from "../../commands/actions.js";

/**
 * halves splits the servers into two sides. The first is the largest minority of the given server and
 * its neighbours without which the others can elect a leader, or else that server alone. Both sides
 * are contiguous on the ring, so the stage does not reorder it.
 * @param {View} view
 * @param {{id: number}} [one] the leader; the default is the first server
 * @returns {number[][]}
 */
export function halves(view, one) {
	const ring = view.nodes.filter(n => !n.gone).map(n => n.id), at = Math.max(0, ring.indexOf(one?.id ?? 0));
	const voting = view.nodes.filter(n => n.alive && !n.silent && !n.paused && !n.doubtful).map(n => n.id);
	/** @type {number[][]} */
	const voterSets = [votersOf(view), view.group.config.outgoing].filter(voters => voters.length > 0);
	const othersCanElect = (/** @type {number[]} */ side) => voterSets.every(voters =>
		voters.filter(id => voting.includes(id) && !side.includes(id)).length > voters.length / 2);
	const candidates = [];
	for (let size = Math.floor((ring.length - 1) / 2); size > 1; size--) {
		// A side at either end of the list comes first, because it also keeps the order of the rows.
		const starts = [0, ring.length - size, at, ...ring.keys()];
		candidates.push(...starts.map(start => [...ring, ...ring].slice(start, start + size)));
	}
	const side = candidates.find(ids => ids.includes(ring[at]) && othersCanElect(ids)) ?? [ring[at]];
	return [side, view.nodes.map(n => n.id).filter(id => !side.includes(id))];
}
