// Chooses how a server that is down is brought back.

/**
 * repair returns the label and the intent that bring a server back, or undefined if it runs or that
 * is not possible now. A server that ran in memory has lost its data, so a new server replaces it.
 * @param {View} view @param {Server} server
 */
export function repair(view, { id, alive, gone, down, store, canRestart }) {
	if (alive || gone || down === "wiped" || !view.source.caps.includes("kill")) return undefined;
	if (view.story.deadEnd || view.source.retrying) return undefined;
	if (store === "memory" && down !== "stopped") return { label: "Replace", type: "wipe", node: id };
	return canRestart === false ? undefined : { label: "Restart", type: "restart", node: id };
}
