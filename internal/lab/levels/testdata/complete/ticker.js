// raftarium api 1
// A correct Raft that polls deadlines from one periodic timer. Its leader sends entries only at a
// tick, advances nextIndex optimistically, and steps down if it loses touch with the majority.
class Raft extends Server {
  onStart(saved) {
    Object.assign(this, saved ?? { currentTerm: 0, vote: 0, entries: [] });
    this.role = "follower";
    this.applied = 0;
    this.postpone();
    this.setHeartbeatTimer(40);
  }

  postpone() {
    this.deadline = Date.now() + 250 + Math.random() * 250;
  }

  write() {
    this.save({ currentTerm: this.currentTerm, vote: this.vote, entries: this.entries });
  }

  termOf(index) {
    return index > 0 && index <= this.entries.length ? this.entries[index - 1].term : 0;
  }

  enough(test) {
    return 2 * (this.peers.filter(test).length + 1) > this.peers.length + 1;
  }

  learn(term) {
    if (term <= this.currentTerm) return;
    if (this.role === "leader") this.postpone();
    this.currentTerm = term;
    this.vote = 0;
    this.role = "follower";
    this.write();
  }

  onElectionTimeout() {}

  onHeartbeatTimeout() {
    this.setHeartbeatTimer(40);
    if (this.role !== "leader") {
      if (Date.now() >= this.deadline) this.campaign();
    } else if (this.enough((peer) => Date.now() - this.heard[peer] < 1000)) {
      this.peers.forEach((peer) => this.sendTo(peer));
    } else {
      this.role = "follower";
      this.postpone();
    }
  }

  campaign() {
    this.currentTerm++;
    this.role = "candidate";
    this.vote = this.id;
    this.voters = [];
    this.write();
    this.postpone();
    const lastLogIndex = this.entries.length;
    for (const peer of this.peers) {
      this.sendRequestVote(peer, { term: this.currentTerm, candidateId: this.id, lastLogIndex,
        lastLogTerm: this.termOf(lastLogIndex) });
    }
  }

  onRequestVote(from, { term, lastLogIndex, lastLogTerm }) {
    this.learn(term);
    const own = this.termOf(this.entries.length);
    const behind = lastLogTerm < own || (lastLogTerm === own && lastLogIndex < this.entries.length);
    const voteGranted = term === this.currentTerm && !behind && [0, from].includes(this.vote);
    if (voteGranted) {
      this.vote = from;
      this.write();
      this.postpone();
    }
    return { term: this.currentTerm, voteGranted };
  }

  onRequestVoteReply(from, reply, request) {
    this.learn(reply.term);
    if (this.role !== "candidate" || request.term !== this.currentTerm) return;
    if (reply.voteGranted) this.voters.push(from);
    if (!this.enough((peer) => this.voters.includes(peer))) return;
    const each = (value) => Object.fromEntries(this.peers.map((peer) => [peer, value]));
    this.role = "leader";
    this.sent = each(this.entries.length);
    this.stored = each(0);
    this.heard = each(Date.now());
  }

  sendTo(peer) {
    const prevLogIndex = this.sent[peer];
    const entries = this.entries.slice(prevLogIndex, prevLogIndex + 3);
    this.sent[peer] += entries.length;
    this.sendAppendEntries(peer, { term: this.currentTerm, leaderId: this.id, prevLogIndex,
      prevLogTerm: this.termOf(prevLogIndex), entries, leaderCommit: this.applied });
  }

  onAppendEntries(from, { term, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
    this.learn(term);
    if (term < this.currentTerm) return { term: this.currentTerm, success: false };
    this.role = "follower";
    this.postpone();
    if (this.termOf(prevLogIndex) !== prevLogTerm) return { term, success: false };
    entries.forEach((entry, i) => {
      if (this.termOf(prevLogIndex + i + 1) === entry.term) return;
      this.entries = [...this.entries.slice(0, prevLogIndex + i), entry];
      this.write();
    });
    this.applyUpTo(Math.min(leaderCommit, prevLogIndex + entries.length));
    return { term, success: true };
  }

  onAppendEntriesReply(from, reply, request) {
    this.learn(reply.term);
    if (this.role !== "leader" || request.term !== this.currentTerm) return;
    this.heard[from] = Date.now();
    if (!reply.success) {
      this.sent[from] = Math.max(this.stored[from], request.prevLogIndex - 1);
      return;
    }
    const index = request.prevLogIndex + request.entries.length;
    this.stored[from] = Math.max(this.stored[from], index);
    if (this.termOf(index) === this.currentTerm && this.enough((p) => this.stored[p] >= index)) {
      this.applyUpTo(index);
    }
  }

  applyUpTo(index) {
    for (; this.applied < index; this.applied++) {
      this.apply(this.applied + 1, this.entries[this.applied].command);
    }
  }

  onCommand(command) {
    if (this.role !== "leader") return null;
    this.entries.push({ term: this.currentTerm, command });
    this.write();
    return this.entries.length;
  }
}
