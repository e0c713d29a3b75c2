// Explains why a source does not accept a kind of command.

import { upper } from "../text/format.js";

const NOT_OWNED = "The page cannot kill, pause, restart or wipe these servers; do that from a shell.";

/** Refusals for commands that work only under `raftarium run`. @type {Record<string, string>} */
const UNOWNED = { kill: NOT_OWNED, pause: NOT_OWNED,
	change: "The page cannot change the members of this cluster; use 'raftarium members'." };

/** The capabilities that allow a command, where they differ from its name. @type {Record<string, string[]>} */
const ALLOWED_BY = { transfer: ["campaign", "administer", "control"], change: ["kill", "administer"] };

/**
 * lacking returns why a source does not allow something, or "" if it does.
 * @param {View} view
 * @param {string} cap a capability, or "transfer" or "change"
 */
export function lacking({ source }, cap) {
	if (!source.kind) return "There is no cluster yet.";
	if ((ALLOWED_BY[cap] ?? [cap]).some(c => source.caps.includes(c))) return "";
	const cutsLiveLinks = source.kind === "live" && !source.lab && source.caps.includes("cut");
	if (cap === "link" && (source.unowned || cutsLiveLinks)) {
		return "The links of a live cluster can only be cut and healed.";
	}
	if (source.unowned && cap === "propose" && !["kv", "ledger"].includes(source.machine)) {
		return "The page cannot send writes or reads, because this cluster runs a custom state machine.";
	}
	return (source.unowned && UNOWNED[cap]) || upper(source.why) || "This cluster can only be watched.";
}
