#!/usr/bin/env node
// A starting point for your own Raft. Section numbers refer to https://raft.github.io/raft.pdf.
//
// Run it with:  raftarium lab -- node raft.mjs
// or with:      maelstrom test -w lin-kv --bin raft.mjs --node-count 3 --concurrency 2n
//
// Fill in the class Raft: first elections, then replication, then persistence. For timers use
// setTimeout and clearTimeout, and for random numbers Math.random.
import { createInterface } from "node:readline";

/** @typedef {Record<string, any>} Body */
/** @typedef {{src: string, dest: string, body: Body}} Message */

/** Maelstrom's error codes. Each promises that the operation did not and will not take effect. */
const errors = {
	notSupported: 10,
	temporarilyUnavailable: 11,
	keyDoesNotExist: 20,
	preconditionFailed: 22,
};

/* eslint no-unused-vars: ["error", { "args": "none" }] */

/** One server. It is created when the server starts or restarts. */
class Raft {
	/** @param {Node} node @param {any} saved The last value passed to node.save, or null. */
	constructor(node, saved) {
		this.node = node;
		// TODO: the state of a server (Figure 2, "State").
		// TODO: the election timer (section 5.2).
	}

	/**
	 * The body has term, candidate_id, last_log_index and last_log_term.
	 * Reply with the type "request_vote_res", term and vote_granted.
	 * @param {Message} request
	 */
	onRequestVote(request) {
		// TODO: Figure 2, "RequestVote RPC"; sections 5.1, 5.2 and 5.4.1.
	}

	/**
	 * Receives the response to a request_vote that was sent with node.rpc.
	 * @param {Body} request @param {Message} response
	 */
	onRequestVoteRes(request, response) {
		// TODO: Figure 2, "Rules for Servers"; section 5.2.
	}

	/**
	 * The body has term, leader_id, prev_log_index, prev_log_term, entries and leader_commit.
	 * Each entry has term and op. Reply with the type "append_entries_res", term and success.
	 * @param {Message} request
	 */
	onAppendEntries(request) {
		// TODO: Figure 2, "AppendEntries RPC"; sections 5.1 to 5.3.
	}

	/**
	 * Receives the response to an append_entries that was sent with node.rpc.
	 * @param {Body} request @param {Message} response
	 */
	onAppendEntriesRes(request, response) {
		// TODO: Figure 2, "Rules for Servers"; sections 5.3 and 5.4.2.
	}

	/**
	 * Receives a client's operation on the key-value store.
	 * read has key, and is answered with read_ok and value.
	 * write has key and value, and is answered with write_ok.
	 * cas has key, from and to, and is answered with cas_ok.
	 * @param {Message} request
	 */
	onClient(request) {
		// TODO: sections 5.3 and 8.
		this.node.reply(request, { type: "error", code: errors.temporarilyUnavailable });
	}
}

/** Messages and the disk. You need not change this class. */
class Node {
	/** The number of requests that wait for a response; older ones are forgotten. */
	static MAX_PENDING = 10_000;

	/** Such as "n0". */
	id = "";
	/** @type {string[]} The other servers. */
	peers = [];
	/** @type {Raft | undefined} */
	#raft;
	/** @type {Map<number, (response: Message) => void>} */
	#pending = new Map();
	// A response to a request from before a restart must not match a new request.
	#lastID = Math.floor(Math.random() * 2 ** 40);

	/**
	 * Sends a message. The network may lose, delay, duplicate or reorder it.
	 * @param {string} dest @param {Body} body
	 */
	send(dest, body) {
		console.log(JSON.stringify({ src: this.id, dest, body }));
	}

	/** @param {Message} request @param {Body} body */
	reply(request, body) {
		this.send(request.src, { ...body, in_reply_to: request.body.msg_id });
	}

	/**
	 * Sends a request. Calls callback(body, response) once if a response arrives.
	 * @param {string} dest @param {Body} body
	 * @param {(request: Body, response: Message) => void} callback
	 */
	rpc(dest, body, callback) {
		const id = ++this.#lastID;
		this.#pending.set(id, (response) => callback(body, response));
		this.#pending.delete(id - Node.MAX_PENDING);
		this.send(dest, { ...body, msg_id: id });
	}

	/**
	 * Replaces the persistent state, which must be JSON data. It is durable at once.
	 * The lab restarts only servers that save. Maelstrom has no disk, so there this does nothing.
	 * @param {unknown} state
	 */
	save(state) {
		if (!process.env.RAFTARIUM_LAB) return;
		this.send("disk", { type: "save", data: JSON.stringify(state) });
	}

	/**
	 * Prints a debug line. The lab shows the lines from the moment of a failure.
	 * @param {unknown[]} values
	 */
	log(...values) {
		console.error(...values);
	}

	run() {
		createInterface({ input: process.stdin })
			.on("line", (line) => this.#dispatch(JSON.parse(line)))
			.on("close", () => process.exit());
	}

	/** @param {Message} message */
	#dispatch(message) {
		const { body } = message;
		if (body.type === "init") {
			this.id = body.node_id;
			this.peers = body.node_ids.filter((/** @type {string} */ peer) => peer !== this.id);
			this.reply(message, { type: "init_ok" });
			this.#raft = new Raft(this, JSON.parse(body.disk || "null"));
		} else if ("in_reply_to" in body) {
			const callback = this.#pending.get(body.in_reply_to);
			this.#pending.delete(body.in_reply_to);
			callback?.(message);
		} else if (body.type === "request_vote") {
			this.#raft?.onRequestVote(message);
		} else if (body.type === "append_entries") {
			this.#raft?.onAppendEntries(message);
		} else if (["read", "write", "cas"].includes(body.type)) {
			this.#raft?.onClient(message);
		} else if ("msg_id" in body) {
			this.reply(message, { type: "error", code: errors.notSupported });
		}
	}
}

new Node().run();
