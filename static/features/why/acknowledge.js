// Words what a screen reader announces after an action. The run continues while it speaks, so it says
// only what the visitor did. The panels describe the cluster at the playback position.

/** @typedef {{type: string, node: number, from: number, to: number, act?: string, one?: boolean}} Act */

/** @type {Record<string, string>} */
const MESSAGE_ACTS = {
	hold: "You held the message.",
	release: "You released the message.",
	drop: "You dropped the message.",
	delay: "You delayed the message.",
	duplicate: "You duplicated the message.",
	deliver: "You delivered the message.",
};

/**
 * acknowledge returns a sentence about the commands of one gesture, or "" if they need none.
 * @param {Act[]} acts @param {{id: number, name: string}[]} nodes
 * @param {boolean} [unowned] the cluster may have cuts that the page cannot heal
 */
export function acknowledge(acts, nodes, unowned = false) {
	const [{ type, node, act, one }] = acts;
	const name = nodes.find(n => n.id === node)?.name ?? `S${node}`;
	const links = new Set(acts.map(a => String([a.from, a.to].toSorted()))).size;
	switch (type) {
	case "kill": return `You killed ${name}.`;
	case "restart": return `You restarted ${name}.`;
	case "pause": return `You paused ${name}.`;
	case "resume": return `You resumed ${name}.`;
	case "wipe": return `You asked for a new server to replace ${name}.`;
	case "campaign": return `You asked ${name} to start an election.`;
	case "disk": return `You changed the disk of ${name}.`;
	case "clock": return `You changed the clock of ${name}.`;
	case "snapshot": return "You asked for a snapshot.";
	case "transfer": return "You asked for a leadership transfer.";
	case "change": return "You asked for a membership change.";
	case "set": return "You changed a setting.";
	case "partition": return "You split the network.";
	case "healAll": return unowned ? "You healed the cuts that were made from the page." : "You healed all links.";
	case "cut": return links > 1 ? `You cut ${links} links.` : "You cut a link.";
	case "heal": return links > 1 ? `You healed ${links} links.` : "You healed a link.";
	case "link": return links > 1 ? `You changed ${links} links.` : "You changed a link.";
	case "message": return one ? MESSAGE_ACTS[act ?? ""] ?? "" : "You applied that to all matching messages.";
	default: return "";
	}
}
