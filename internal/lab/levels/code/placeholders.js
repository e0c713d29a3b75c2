// The sections of solution.js as they are before their levels are solved.
class Raft extends Server {
  // Level 1: Heartbeats
  // A leader's message arrives. Without entries, it is a heartbeat.
  onAppendEntries(from, request) {
    if (!this.checkTerm(request.term)) {
      return { term: this.currentTerm, success: false };
    }
    this.role = "follower";
    // Write one line here: the leader is alive, so restart the election timer.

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
    // Write here, in place of the next two lines, which ask nobody.
    // You need this.role, this.votedFor, this.votes, this.id and this.peers.
    // this.votes still holds the votes of the last election.
    this.currentTerm += 1;
    this.becomeLeader();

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
    // Write here, in place of the next line, which lets a follower vote for
    // everyone. this.votedFor is null at the start of each term.
    const voteGranted = this.votedFor !== this.id;

    this.persist();
    return { term: this.currentTerm, voteGranted };
  }

  // Level 4: Terms
  // Sees the term of every message. Returns whether the message counts.
  checkTerm(term) {
    if (term > this.currentTerm) {
      // Write here: if this server was the leader, restart its election timer.

      this.currentTerm = term;
      this.role = "follower";
      this.votedFor = null;
      this.persist();
    }
    // Write here, in place of the next line, which lets every message count.
    return true;
  }

  // Level 5: Append entries
  // Sends a peer the entries that it lacks, if there are any, or a heartbeat.
  replicate(peer) {
    // Write here: the last four fields only ever make an empty heartbeat.
    // Entry 1 is this.log[0], and this.termAt(index) is an entry's term.
    this.sendAppendEntries(peer, {
      term: this.currentTerm,
      leaderId: this.id,
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries: [],
      leaderCommit: 0,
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
    // Write here, in place of the next line, which never compares terms.
    // entries[0] belongs at index prevLogIndex + 1, in this.log[prevLogIndex].
    // this.termAt(index) is the term of this log's entry, or 0 if it has none.
    this.log.push(...entries.slice(this.log.length - prevLogIndex));

    return true;
  }

  // Level 7: Commit
  // Returns the last index that a majority of the servers has stored.
  majorityIndex() {
    // Write here, in place of the next line, which waits for every peer.
    // this.isMajority(count) returns true if count servers are a majority.
    return Math.min(...this.peers.map((peer) => this.matchIndex[peer]));
  }

  // Level 8: Who may lead
  // Returns whether a candidate's log is at least as up to date as this one.
  isUpToDate({ lastLogIndex, lastLogTerm }) {
    // Write here, in place of the next line, which accepts every log.
    // The arguments describe the candidate's last entry. The last entry of
    // this log has the index this.log.length; this.termAt(index) is its term.
    // Two equal logs are equally up to date.
    return true;
  }

  // Level 9: Save to disk
  // Called after every change to the state that must survive a crash.
  persist() {
    // Write here: this.save(value) replaces what is on the disk.

  }

  // Called after a restart, with the last value that was given to this.save.
  restore(saved) {
    // Write here: onStart has just set every field to its initial value.

  }

  // Level 10: Figure 8
  // Called on the leader whenever a peer has confirmed entries.
  advanceCommitIndex() {
    const index = this.majorityIndex();
    // Write here: the next line commits an entry of any term.

    this.commitUpTo(index);
  }
}
