// raftarium api 1
// A correct Raft that uses much of JavaScript: private fields, getters, helper classes, a sentinel
// entry, a no-op, optional fields in replies, and no semicolons.
const TIMEOUT = 1500 + Math.random() * 500
const quorum = (peers) => Math.floor((peers.length + 1) / 2) + 1

class Entry {
	constructor(term, command = null) {
		this.term = term
		this.command = command
	}
}

function firstOfTerm(entries, term) {
	return entries.findIndex(entry => entry.term === term)
}

class Raft extends Server {
	#disk = { term: 0, vote: null, entries: [new Entry(0)] }
	#progress = new Map()
	role = "follower"

	constructor() {
		super()
		this.committed = this.applied = 0
		this.needed = quorum(this.peers)
	}

	get currentTerm() { return this.#disk.term }
	get #last() { return this.#disk.entries.length - 1 }

	#wait = () => this.setElectionTimer(TIMEOUT * (1 + Math.random()))
	#reply(fields) {
		this.save(this.#disk)
		return { ...fields, term: this.currentTerm }
	}

	#see({ term }) {
		if (term <= this.currentTerm) return
		Object.assign(this.#disk, { term, vote: null })
		if (this.role === "leader") this.#wait()
		this.role = "follower"
		this.save(this.#disk)
	}

	onStart(saved) {
		this.#disk = saved ?? this.#disk
		this.#wait()
	}

	onElectionTimeout() {
		if (this.role === "leader") return
		this.#disk.term++
		this.#disk.vote = this.id
		this.role = "candidate"
		this.ballots?.clear()
		this.save(this.#disk)
		const request = { term: this.currentTerm, candidateId: this.id, lastLogIndex: this.#last,
			lastLogTerm: this.#disk.entries.at(-1).term }
		this.peers.forEach(peer => this.sendRequestVote(peer, request))
		this.#wait()
	}

	onRequestVote = (from, request) => {
		this.#see(request)
		const { term, candidateId, lastLogIndex, lastLogTerm } = request
		const lead = lastLogTerm - this.#disk.entries.at(-1).term || lastLogIndex - this.#last
		if (term < this.currentTerm || lead < 0 || (this.#disk.vote ?? from) !== from) {
			return this.#reply({ voteGranted: false })
		}
		this.#disk.vote = candidateId
		this.#wait()
		return this.#reply({ voteGranted: true })
	}

	onRequestVoteReply(from, reply, { term }) {
		this.#see(reply)
		if (this.role !== "candidate" || term !== this.currentTerm || !reply.voteGranted) return
		if ((this.ballots ??= new Set()).add(from).size + 1 < this.needed) return
		this.role = "leader"
		this.#progress = new Map(this.peers.map(peer => [peer, { next: this.#last + 1, match: 0 }]))
		this.onCommand(null)
	}

	onCommand(command) {
		if (this.role !== "leader") return
		this.#disk.entries.push(new Entry(this.currentTerm, command))
		this.save(this.#disk)
		this.setHeartbeatTimer(0)
		return this.#last
	}

	onHeartbeatTimeout() {
		if (this.role !== "leader") return
		for (const [peer, { next }] of this.#progress) {
			const { entries } = this.#disk
			this.sendAppendEntries(peer, { type: "append", term: this.currentTerm, leaderId: this.id,
				prevLogIndex: next - 1, prevLogTerm: entries[next - 1].term,
				entries: entries.slice(next), leaderCommit: this.committed })
		}
		this.setHeartbeatTimer(300)
	}

	onAppendEntries(from, { term, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
		this.#see({ term })
		if (term < this.currentTerm) return this.#reply({ success: false })
		this.role = "follower"
		this.#wait()
		const log = this.#disk.entries
		if (prevLogIndex > this.#last) return this.#reply({ success: false, lastLogIndex: this.#last })
		if (log[prevLogIndex]?.term !== prevLogTerm) {
			return this.#reply({ success: false, conflictIndex: firstOfTerm(log, log[prevLogIndex].term) })
		}
		entries.forEach((entry, i) => {
			if (log[prevLogIndex + 1 + i]?.term !== entry.term) log.splice(prevLogIndex + 1 + i, Infinity, entry)
		})
		this.#commit(Math.min(leaderCommit, prevLogIndex + entries.length))
		return this.#reply({ success: true })
	}

	onAppendEntriesReply(from, reply, request) {
		this.#see(reply)
		if (this.role !== "leader" || request.term !== this.currentTerm) return
		const { success, conflictIndex, lastLogIndex } = reply
		const peer = this.#progress.get(from)
		if (!success) {
			peer.next = Math.max(peer.match + 1, Math.min(peer.next, conflictIndex ?? lastLogIndex + 1))
			return this.setHeartbeatTimer(5)
		}
		peer.match = Math.max(peer.match, request.prevLogIndex + request.entries.length)
		peer.next = peer.match + 1
		const matches = [this.#last, ...[...this.#progress.values()].map(({ match }) => match)]
		const index = matches.sort((a, b) => b - a)[this.needed - 1]
		if (this.#disk.entries[index].term === this.currentTerm) this.#commit(index)
	}

	#commit(index) {
		this.committed = Math.max(this.committed, index)
		while (this.applied < this.committed) this.apply(++this.applied, this.#disk.entries[this.applied].command)
	}
}
