// Chooses what the kill button offers after a fault.

/**
 * repair returns the label and the intent that bring a dead server back, or undefined if none is
 * dead. A server that ran in memory has lost its data, so a new server replaces it.
 * @param {View} view
 */
export function repair(view) {
	const down = view.nodes.find(n => !n.alive && !n.gone && n.down !== "wiped"
		&& (n.canRestart !== false || n.store === "memory" && view.source.caps.includes("kill")));
	if (!down) return undefined;
	return down.store === "memory" && down.down !== "stopped" ? { label: `Replace ${down.name}`, type: "wipe", node: down.id }
		: { label: `Restart ${down.name}`, type: "restart", node: down.id };
}
