// The parts of the picture that the visitor can hide.

/** FILTERS lists them, each with its message classes (trace.Class). */
export const FILTERS = [
	{ name: "heartbeat", text: "heartbeats", key: "B", classes: ["heartbeat"] },
	{ name: "append", text: "entries", classes: ["append", "appendReply"] },
	{ name: "vote", text: "votes", classes: ["vote", "voteReply", "preVote", "preVoteReply", "transfer"] },
	{ name: "snapshot", text: "snapshots", classes: ["snapshot", "snapshotReply"] },
	{ name: "read", text: "reads", classes: ["read", "readReply"] },
	{ name: "client", text: "clients", classes: ["client"] },
	{ name: "print", text: "prints", classes: ["print"] },
	{ name: "values", text: "applied values", classes: ["values"] },
];

/** classesOf returns the classes of the named filters. @param {Set<string>} hidden */
export const classesOf = hidden => FILTERS.filter(f => hidden.has(f.name)).flatMap(f => f.classes);
