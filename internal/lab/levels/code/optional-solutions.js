// The sections that the optional levels add to the class in solution.js.
class Raft extends Server {
  // Level 11: Snapshots
  // A leader's snapshot arrives, because the leader has deleted the entries
  // that this server lacks.
  onInstallSnapshot(from, request) {
    if (!this.checkTerm(request.term)) return { term: this.currentTerm };
    this.role = "follower";
    this.resetElectionTimer();
    const { lastIncludedIndex, lastIncludedTerm, data } = request;
    if (lastIncludedIndex > this.commitIndex) {
      // Later entries stay only if they follow the snapshot's last entry.
      if (this.termAt(lastIncludedIndex) !== lastIncludedTerm) this.log = [];
      this.compact(lastIncludedIndex, lastIncludedTerm, data);
      this.applySnapshot(lastIncludedIndex, data);
      this.commitIndex = lastIncludedIndex;
    }
    return { term: this.currentTerm };
  }

  // Saves a snapshot, and deletes the entries that it covers. They become
  // null, so that the later entries keep their places in this.log.
  compact(lastIncludedIndex, lastIncludedTerm, data) {
    this.snapshot = { lastIncludedIndex, lastIncludedTerm, data };
    const gap = Array(lastIncludedIndex - 1).fill(null);
    const later = this.log.slice(lastIncludedIndex);
    this.log = [...gap, { term: lastIncludedTerm }, ...later];
    this.saveSnapshot(this.snapshot);
    this.persist();
  }

  // The state machine has taken a snapshot of all entries up to index.
  onSnapshot(index, data) {
    this.compact(index, this.termAt(index), data);
  }

  // For the leader, a confirmed snapshot counts like confirmed entries.
  onInstallSnapshotReply(from, reply, request) {
    const { term, lastIncludedIndex } = request;
    const append = { term, prevLogIndex: lastIncludedIndex, entries: [] };
    this.onAppendEntriesReply(from, { ...reply, success: true }, append);
  }

  // The next three functions run in place of the methods above that have the
  // same names. Each deals with the snapshot, and calls that method.
  onStart = (saved, snapshot) => {
    Raft.prototype.onStart.call(this, saved);
    this.snapshot = snapshot ?? { lastIncludedIndex: 0 };
    if (!snapshot) return;
    this.applySnapshot(snapshot.lastIncludedIndex, snapshot.data);
    this.commitIndex = snapshot.lastIncludedIndex;
  };

  replicate = (peer) => {
    if (this.nextIndex[peer] > this.snapshot.lastIncludedIndex) {
      return Raft.prototype.replicate.call(this, peer);
    }
    const sender = { term: this.currentTerm, leaderId: this.id };
    this.sendInstallSnapshot(peer, { ...sender, ...this.snapshot });
  };

  // Entries that the snapshot covers are committed, so they are skipped.
  storeEntries = (request) => {
    const { lastIncludedIndex, lastIncludedTerm } = this.snapshot;
    const covered = lastIncludedIndex - request.prevLogIndex;
    if (covered > 0) {
      request = {
        prevLogIndex: lastIncludedIndex,
        prevLogTerm: lastIncludedTerm,
        entries: request.entries.slice(covered),
      };
    }
    return Raft.prototype.storeEntries.call(this, request);
  };

  // Level 12: Reads
  waitingReads = []; // { read, index, term }

  // A client wants to read. Now or later, this.answerRead(read) answers from
  // this server's state machine, or this.refuseRead(read) refuses.
  onRead(read) {
    const index = this.onCommand(null); // a no-op, if this server leads
    if (index === null) return this.refuseRead(read);
    this.waitingReads.push({ read, index, term: this.currentTerm });
  }

  // Called when the entry at index has been applied.
  finishReads(index) {
    const due = this.waitingReads.filter((r) => r.index <= index);
    this.waitingReads = this.waitingReads.filter((r) => r.index > index);
    for (const r of due) {
      // Another leader may have replaced the no-op with an entry of its own.
      if (this.termAt(r.index) === r.term) this.answerRead(r.read);
      else this.refuseRead(r.read);
    }
  }

  apply(index, command) {
    super.apply(index, command);
    this.finishReads(index);
  }
}
