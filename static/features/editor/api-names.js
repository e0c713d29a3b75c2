// The names of the visitor's API (docs/build-api.md), with the descriptions that completion shows.

/** @typedef {Record<string, string>} Fields the description of each field of an object */

/** @type {Fields} */
export const ENTRY = {
	term: "The term in which the leader created the entry",
	command: "The client's command, or null for a no-op",
};

const TERM = { term: "The sender's current term" };

const VOTE_REQUEST = {
	...TERM,
	candidateId: "The number of the server that asks for the vote",
	lastLogIndex: "The index of the candidate's last entry",
	lastLogTerm: "The term of the candidate's last entry",
};
const VOTE_REPLY = { ...TERM, voteGranted: "True if the candidate gets the vote" };

const APPEND_REQUEST = {
	...TERM,
	leaderId: "The leader's number",
	prevLogIndex: "The index of the entry just before the new ones",
	prevLogTerm: "The term of the entry at prevLogIndex",
	entries: "The entries to store; empty in a heartbeat",
	leaderCommit: "The leader's commit index",
};
const APPEND_REPLY = { ...TERM, success: "True if the follower's log matched prevLogIndex and prevLogTerm" };

const SNAPSHOT = {
	lastIncludedIndex: "The index of the last entry that the snapshot covers",
	lastIncludedTerm: "The term of the entry at lastIncludedIndex",
	data: "The state machine's snapshot",
};
const SNAPSHOT_REQUEST = { ...TERM, leaderId: APPEND_REQUEST.leaderId, ...SNAPSHOT };

/**
 * Member is a property, a call or a handler of a server.
 * @typedef {object} Member
 * @property {string} description
 * @property {Record<string, Fields>} [parameters] the fields of each parameter, in order
 * @property {Fields} [returns]
 */

/** @type {Record<string, Member>} the methods that the visitor defines */
export const HANDLERS = {
	onStart: { parameters: { saved: {} }, description: "Runs at every start, with the last saved value or null" },
	onElectionTimeout: { parameters: {}, description: "Runs when the election timer fires" },
	onHeartbeatTimeout: { parameters: {}, description: "Runs when the heartbeat timer fires" },
	onRequestVote: { parameters: { from: {}, request: VOTE_REQUEST }, returns: VOTE_REPLY,
		description: "Receives a request for a vote, and returns the reply" },
	onRequestVoteReply: { parameters: { from: {}, reply: VOTE_REPLY, request: VOTE_REQUEST },
		description: "Receives the reply to a request for a vote" },
	onAppendEntries: { parameters: { from: {}, request: APPEND_REQUEST }, returns: APPEND_REPLY,
		description: "Receives entries or a heartbeat, and returns the reply" },
	onAppendEntriesReply: { parameters: { from: {}, reply: APPEND_REPLY, request: APPEND_REQUEST },
		description: "Receives the reply to entries or a heartbeat" },
	onCommand: { parameters: { command: {} },
		description: "Receives a client's command, and returns its index or null" },
	onSnapshot: { parameters: { index: {}, data: {} },
		description: "Runs when the state machine has taken a snapshot up to index" },
	onInstallSnapshot: { parameters: { from: {}, request: SNAPSHOT_REQUEST }, returns: TERM,
		description: "Receives a leader's snapshot, and returns the reply" },
	onInstallSnapshotReply: { parameters: { from: {}, reply: TERM, request: SNAPSHOT_REQUEST },
		description: "Receives the reply to a snapshot" },
	onRead: { parameters: { read: {} }, description: "Receives a client's read, for answerRead or refuseRead" },
};

/** @type {Record<string, Member>} what follows "this." */
export const MEMBERS = {
	id: { description: "This server's number" },
	peers: { description: "The numbers of the other servers" },
	currentTerm: { description: "The latest term that this server has seen" },
	role: { description: "This server's role: \"follower\", \"candidate\" or \"leader\"" },
	sendRequestVote: { parameters: { to: {}, request: VOTE_REQUEST }, description: "Asks a server for its vote" },
	sendAppendEntries: { parameters: { to: {}, request: APPEND_REQUEST },
		description: "Sends entries or a heartbeat to a server" },
	save: { parameters: { state: {} }, description: "Copies a JSON value to the disk, for onStart" },
	apply: { parameters: { index: {}, command: {} }, description: "Gives a committed command to the state machine" },
	setElectionTimer: { parameters: { ms: {} }, description: "Restarts the election timer; null stops it" },
	setHeartbeatTimer: { parameters: { ms: {} }, description: "Restarts the heartbeat timer; null stops it" },
	sendInstallSnapshot: { parameters: { to: {}, request: SNAPSHOT_REQUEST }, description: "Sends a snapshot to a server" },
	saveSnapshot: { parameters: { snapshot: SNAPSHOT }, description: "Copies a snapshot to the disk, for onStart" },
	applySnapshot: { parameters: { index: {}, data: {} }, description: "Replaces the state machine with a snapshot" },
	answerRead: { parameters: { read: {} }, description: "Answers a read from the state machine as it is now" },
	refuseRead: { parameters: { read: {} }, description: "Tells the client of a read to ask another server" },
};

/** @type {Record<string, Record<string, Member>>} the members of global objects that a Raft needs */
export const GLOBALS = {
	Math: {
		random: { parameters: {}, description: "A random number from 0 to 1, which is the same in a replay" },
		min: { parameters: { a: {}, b: {} }, description: "The smallest of its arguments" },
		max: { parameters: { a: {}, b: {} }, description: "The largest of its arguments" },
		floor: { parameters: { x: {} }, description: "Rounds down to a whole number" },
	},
	Date: { now: { parameters: {}, description: "The simulated time in milliseconds" } },
	console: { log: { parameters: { "…": {} }, description: "Shows its arguments among the events" } },
};
