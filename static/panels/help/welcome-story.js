// The welcome screen's sentences during a slow replay. Its other sentences come from internal/explain/status.

/** @param {View} view @param {number} id */
const serverOf = (view, id) => view.nodes.find(n => n.id === id);

/**
 * replayStory returns the title of a slow replay, and a sentence about it.
 * @param {View} view
 */
export function replayStory(view) {
	const { at, election } = view.time, begun = election && at >= election.at - election.took;
	const { kind, node = 0 } = view.time.replay ?? {}, name = serverOf(view, node)?.name;
	switch (kind) {
	case "write":
		return ["A write, step by step", "The leader confirms a write only when a majority has saved it."];
	case "read":
		return ["A read, step by step", "A leader answers only when it is sure that it has not been replaced."];
	case "repair":
		return [`${name} catches up`, `The leader sends ${name} the entries that it has missed.`];
	case "snapshot":
		return [`${name} needs a snapshot`, `The leader has discarded entries that ${name} lacks, so it sends a copy of its data.`];
	default:
		return ["An election, step by step", (begun && view.story.election)
			|| "These are the recorded events, slowed down. A server that hears from no leader starts an election."];
	}
}
