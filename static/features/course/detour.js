// Interprets what the user does on the canvas in a step without a goal.

/**
 * experiment returns the intent for a tap on a server that the step did not ask for. It applies the
 * step's type of fault to that server, or undoes it.
 * @param {View} view
 * @param {number} node
 * @param {string} [type] the type of the command that the step asks for
 */
export function experiment(view, node, type) {
	/** @type {number[]} */
	const ids = view.nodes.map(n => n.id);
	if (!view.nodes[ids.indexOf(node)].alive) return { type: "restart", node };
	if (type === "campaign") return { type, node };
	if (type !== "partition") return { type: "kill", node };
	return { type: "isolate", node };
}

/**
 * hasCut reports whether all servers are up and the network is partitioned exactly into groups.
 * This lets the user draw the partition that a step asks for, instead of pressing its button.
 * @param {View} view
 * @param {number[][]} [groups]
 */
export function hasCut({ nodes, links }, groups) {
	if (!groups || nodes.some((/** @type {any} */ n) => !n.alive)) return false;
	const [inside, outside] = groups;
	const cuts = links.filter((/** @type {any} */ l) => l.cut);
	return cuts.length === 2 * inside.length * outside.length
		&& cuts.every((/** @type {any} */ l) => inside.includes(l.from) !== inside.includes(l.to));
}
