// raftarium api 1
// One Raft server. The names are those of Figure 2 in the Raft paper.
class Raft extends Server {
  onStart(saved) {
    this.role = "follower"; // or "candidate" or "leader"
    this.currentTerm = 0;
    this.votedFor = null; // who got this server's vote in currentTerm
    this.votes = new Set(); // who voted for this server in currentTerm
    this.log = []; // { term, command }; entry 1 is this.log[0]
    this.commitIndex = 0; // the last entry that is committed
    this.nextIndex = {}; // for each peer, the next entry to send to it
    this.matchIndex = {}; // for each peer, the last entry that it confirmed
    if (saved) this.restore(saved);
    this.resetElectionTimer();
  }

  // Returns the term of an entry, or 0 if the log has no such entry.
  termAt(index) {
    const entry = this.log[index - 1];
    return entry ? entry.term : 0;
  }

  isMajority(count) {
    return count > (this.peers.length + 1) / 2;
  }

  becomeLeader() {
    this.role = "leader";
    this.setElectionTimer(null);
    for (const peer of this.peers) {
      this.nextIndex[peer] = this.log.length + 1;
      this.matchIndex[peer] = 0;
    }
    this.onHeartbeatTimeout();
  }

  onHeartbeatTimeout() {
    if (this.role !== "leader") return;
    for (const peer of this.peers) this.replicate(peer);
    this.setHeartbeatTimer(100);
  }

  // A peer confirms entries, or refuses them because its log differs.
  onAppendEntriesReply(from, reply, request) {
    this.checkTerm(reply.term);
    if (this.role !== "leader" || request.term !== this.currentTerm) return;
    if (reply.success) {
      const last = request.prevLogIndex + request.entries.length;
      this.matchIndex[from] = Math.max(this.matchIndex[from], last);
      this.nextIndex[from] = this.matchIndex[from] + 1;
      this.advanceCommitIndex();
    } else if (this.nextIndex[from] > this.matchIndex[from] + 1) {
      this.nextIndex[from] -= 1; // try again from one entry earlier
      this.replicate(from);
    }
  }

  // Gives the newly committed entries to the state machine, in order.
  commitUpTo(index) {
    while (this.commitIndex < index) {
      this.commitIndex += 1;
      this.apply(this.commitIndex, this.log[this.commitIndex - 1].command);
    }
  }

  // Level 1: Heartbeats
  // A leader's message arrives. Without entries, it is a heartbeat.
  onAppendEntries(from, request) {
    if (!this.checkTerm(request.term)) {
      return { term: this.currentTerm, success: false };
    }
    this.role = "follower";
    this.resetElectionTimer();
    const success = this.storeEntries(request);
    if (success) {
      if (request.entries.length > 0) this.persist();
      const last = request.prevLogIndex + request.entries.length;
      this.commitUpTo(Math.min(request.leaderCommit, last));
    }
    return { term: this.currentTerm, success };
  }

  // The timeout is random, so that usually one server times out first.
  resetElectionTimer() {
    this.setElectionTimer(300 + Math.random() * 300);
  }

  // Level 2: Ask for votes
  // No leader has been heard from for a whole election timeout.
  onElectionTimeout() {
    this.currentTerm += 1;
    this.role = "candidate";
    this.votedFor = this.id;
    this.votes = new Set([this.id]);
    for (const peer of this.peers) this.askForVote(peer);
    this.resetElectionTimer(); // to try again if nobody wins
    this.persist();
  }

  askForVote(peer) {
    this.sendRequestVote(peer, {
      term: this.currentTerm,
      candidateId: this.id,
      lastLogIndex: this.log.length,
      lastLogTerm: this.termAt(this.log.length),
    });
  }

  onRequestVoteReply(from, reply) {
    if (!this.checkTerm(reply.term) || this.role !== "candidate") return;
    if (reply.voteGranted) this.votes.add(from);
    if (this.isMajority(this.votes.size)) this.becomeLeader();
  }

  // Level 3: Grant votes
  // The candidate "from" asks for this server's vote.
  onRequestVote(from, request) {
    if (!this.checkTerm(request.term) || !this.isUpToDate(request)) {
      return { term: this.currentTerm, voteGranted: false };
    }
    const voteGranted = this.votedFor === null || this.votedFor === from;
    if (voteGranted) {
      this.votedFor = from;
      this.resetElectionTimer(); // give the candidate time to win
    }
    this.persist();
    return { term: this.currentTerm, voteGranted };
  }

  // Level 4: Terms
  // Sees the term of every message. Returns whether the message counts.
  checkTerm(term) {
    if (term > this.currentTerm) {
      if (this.role === "leader") this.resetElectionTimer();
      this.currentTerm = term;
      this.role = "follower";
      this.votedFor = null;
      this.persist();
    }
    return term === this.currentTerm;
  }

  // Level 5: Append entries
  // Sends a peer the entries that it lacks, if there are any, or a heartbeat.
  replicate(peer) {
    const prevLogIndex = this.nextIndex[peer] - 1;
    this.sendAppendEntries(peer, {
      term: this.currentTerm,
      leaderId: this.id,
      prevLogIndex,
      prevLogTerm: this.termAt(prevLogIndex),
      entries: this.log.slice(prevLogIndex),
      leaderCommit: this.commitIndex,
    });
  }

  // A client's command arrives. Only a leader takes it.
  onCommand(command) {
    if (this.role !== "leader") return null;
    this.log.push({ term: this.currentTerm, command });
    this.persist();
    for (const peer of this.peers) this.replicate(peer);
    return this.log.length;
  }

  // Level 6: Repair a log
  // Stores a leader's entries. Returns false if they do not fit this log.
  storeEntries({ prevLogIndex, prevLogTerm, entries }) {
    if (prevLogIndex > this.log.length) return false;
    if (this.termAt(prevLogIndex) !== prevLogTerm) return false;
    let index = prevLogIndex;
    for (const entry of entries) {
      index += 1;
      if (this.termAt(index) === entry.term) continue; // already stored
      this.log.length = index - 1; // delete from a conflict on, if any
      this.log.push(entry);
    }
    return true;
  }

  // Level 7: Commit
  // Returns the last index that a majority of the servers has stored.
  majorityIndex() {
    for (let index = this.log.length; index > 0; index--) {
      let copies = 1; // the leader's own
      for (const peer of this.peers) {
        if (this.matchIndex[peer] >= index) copies += 1;
      }
      if (this.isMajority(copies)) return index;
    }
    return 0;
  }

  // Level 8: Who may lead
  // Returns whether a candidate's log is at least as up to date as this one.
  isUpToDate({ lastLogIndex, lastLogTerm }) {
    const ownTerm = this.termAt(this.log.length);
    if (lastLogTerm !== ownTerm) return lastLogTerm > ownTerm;
    return lastLogIndex >= this.log.length;
  }

  // Level 9: Save to disk
  // Called after every change to the state that must survive a crash.
  persist() {
    const { currentTerm, votedFor, log } = this;
    this.save({ currentTerm, votedFor, log });
  }

  // Called after a restart, with the last value that was given to this.save.
  restore(saved) {
    this.currentTerm = saved.currentTerm;
    this.votedFor = saved.votedFor;
    this.log = saved.log;
  }

  // Level 10: Figure 8
  // Called on the leader whenever a peer has confirmed entries.
  advanceCommitIndex() {
    const index = this.majorityIndex();
    // An entry of an earlier term can still be overwritten, even on a majority.
    if (this.termAt(index) !== this.currentTerm) return;
    this.commitUpTo(index);
  }
}
