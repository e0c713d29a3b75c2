// Tests the sides that "Cut the network" chooses. library_test.go runs them.

import assert from "node:assert/strict";
import test from "node:test";
import { halves } from "./panels/help/halves.js";

const upTo = n => Array.from({ length: n }, (_, i) => i + 1);
const cluster = (size, state = () => ({}), voters = upTo(size), outgoing = []) =>
	({ nodes: upTo(size).map(id => ({ id, alive: true, ...state(id) })), group: { config: { voters, outgoing } } });

test("the leader of five takes one neighbour with it", () => {
	assert.deepEqual(upTo(5).map(id => halves(cluster(5), { id })[0]), [[1, 2], [1, 2], [3, 4], [4, 5], [4, 5]]);
});

test("the sides are contiguous, and the others can elect whenever they could without the leader", () => {
	for (let size = 3; size <= 9; size++) for (const leader of upTo(size)) for (const learner of [0, ...upTo(size)]) {
		for (let stopped = 0; stopped < 1 << size; stopped++) {
			const runs = id => !(stopped >> id - 1 & 1), voters = upTo(size).filter(id => id !== learner);
			if (!runs(leader) || leader === learner) continue;
			const view = cluster(size, id => (runs(id) ? {} : [{ alive: false }, { paused: true }, { silent: true }][id % 3]), voters);
			const [side, others] = halves(view, { id: leader }), name = `leader ${leader}, learner ${learner}, stopped ${stopped}: ${side} | ${others}`;
			const elect = ids => ids.filter(id => runs(id) && id !== learner).length > voters.length / 2;
			assert.ok(side.includes(leader) && side.length + others.length === size, name);
			assert.equal(side.filter(id => others.includes(id % size + 1)).length, 1, name);
			assert.equal(elect(others), elect(voters.filter(id => id !== leader)), name);
		}
	}
});

test("the others keep both majorities of a joint configuration", () => {
	assert.deepEqual(halves(cluster(5, undefined, upTo(5), upTo(3)), { id: 1 }), [[5, 1], [2, 3, 4]]);
});

test("a removed server has no place on the ring", () => {
	assert.deepEqual(halves(cluster(6, id => ({ gone: id === 1, alive: id > 1 }), [2, 3, 4, 5, 6]))[0], [2, 3]);
});
