// Chooses how a server that is down is brought back.

/**
 * repair returns the label and the intent that bring a server back, or undefined if it runs or that
 * is not possible now. A server that has lost its data is replaced by a new server.
 * @param {View} view @param {Server} server
 */
export function repair(view, { id, alive, gone, down, dataLost, store, canRestart }) {
	if (alive || gone || down === "wiped" || !view.source.caps.includes("kill")) return undefined;
	if (view.story.deadEnd || view.source.retrying) return undefined;
	const memoryLost = store === "memory" && down !== "stopped";
	if (dataLost || memoryLost) return { label: "Replace", type: "wipe", node: id };
	return canRestart === false ? undefined : { label: "Restart", type: "restart", node: id };
}
