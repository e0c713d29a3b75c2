// raftarium api 1
const BATCH = 3, BEAT = 60;

class Log {
  #items;
  constructor(items = [{ term: 0, command: null }]) { this.#items = items; } // sentinel at 0
  get last() { return this.#items.length - 1; }
  at(i) { return this.#items[i]; }
  term(i) { return this.#items[i]?.term; }
  add(entry) { return this.#items.push(entry) - 1; }
  cut(i) { this.#items.length = i; }
  batch(i) { return this.#items.slice(i, i + BATCH); }
  firstOf(term) { return this.#items.findIndex((e) => e.term === term); }
  lastOf(term) { return this.#items.findLastIndex((e) => e.term === term); }
  dump() { return this.#items; }
}

class Raft extends Server {
  #term = 0; #vote = null; #log; #done = 0;
  #ballots = null; // a Set while campaigning
  #progress = null; // a Map while leading

  onStart(disk) {
    this.#term = disk?.t ?? 0;
    this.#vote = disk?.v ?? null;
    this.#log = new Log(disk?.l);
    this.#arm();
  }
  get currentTerm() { return this.#term; }
  get role() { return this.#progress ? "leader" : this.#ballots ? "candidate" : "follower"; }
  get #quorum() { return Math.floor((this.peers.length + 1) / 2) + 1; }
  #arm() { this.setElectionTimer(200 + Math.floor(Math.random() * 250)); }
  #flush() { this.save({ t: this.#term, v: this.#vote, l: this.#log.dump() }); }
  #see(term) {
    if (term <= this.#term) return;
    if (this.#progress) { this.setHeartbeatTimer(null); this.#arm(); }
    this.#term = term;
    this.#vote = this.#ballots = this.#progress = null;
    this.#flush();
  }
  #deliver(upTo) {
    while (this.#done < upTo) this.apply(++this.#done, this.#log.at(this.#done).command);
  }
  #push(peer) {
    const { next } = this.#progress.get(peer);
    this.sendAppendEntries(peer, {
      term: this.#term, leaderId: this.id,
      prevLogIndex: next - 1, prevLogTerm: this.#log.term(next - 1),
      entries: this.#log.batch(next), leaderCommit: this.#done,
    });
  }
  #propose(command) {
    const index = this.#log.add({ term: this.#term, command });
    this.#flush();
    this.onHeartbeatTimeout();
    return index;
  }

  onCommand(command) { return this.#progress ? this.#propose(command) : null; }
  onHeartbeatTimeout() {
    if (!this.#progress) return;
    for (const peer of this.#progress.keys()) this.#push(peer);
    this.setHeartbeatTimer(BEAT);
  }
  onElectionTimeout() {
    this.#term++;
    this.#vote = this.id;
    this.#ballots = new Set([this.id]);
    this.#flush();
    this.#arm();
    const lastLogIndex = this.#log.last, lastLogTerm = this.#log.term(lastLogIndex);
    for (const peer of this.peers)
      this.sendRequestVote(peer, { term: this.#term, candidateId: this.id, lastLogIndex, lastLogTerm });
  }
  onRequestVote(from, { term, lastLogIndex, lastLogTerm }) {
    this.#see(term);
    const mine = this.#log.term(this.#log.last);
    const fresh = lastLogTerm > mine || (lastLogTerm === mine && lastLogIndex >= this.#log.last);
    const voteGranted = term === this.#term && fresh && (this.#vote ?? from) === from;
    if (voteGranted) { this.#vote = from; this.#flush(); this.#arm(); }
    return { term: this.#term, voteGranted };
  }
  onRequestVoteReply(from, reply, request) {
    this.#see(reply.term);
    if (!this.#ballots || request.term !== this.#term || !reply.voteGranted) return;
    if (this.#ballots.add(from).size < this.#quorum) return;
    this.#ballots = null;
    this.#progress = new Map(this.peers.map((p) => [p, { next: this.#log.last + 1, match: 0 }]));
    this.setElectionTimer(null);
    this.#propose(null); // no-op
  }
  onAppendEntries(from, { term, prevLogIndex, prevLogTerm, entries, leaderCommit }) {
    this.#see(term);
    const no = (hint) => ({ term: this.#term, success: false, ...hint });
    if (term < this.#term) return no();
    this.#ballots = null;
    this.#arm();
    const log = this.#log, held = log.term(prevLogIndex);
    if (held === undefined) return no({ conflictIndex: log.last + 1 });
    if (held !== prevLogTerm) return no({ conflictTerm: held, conflictIndex: log.firstOf(held) });
    let i = prevLogIndex;
    for (const entry of entries) {
      if (log.term(++i) === entry.term) continue;
      log.cut(i);
      log.add(entry);
    }
    if (entries.length) this.#flush();
    this.#deliver(Math.min(leaderCommit, i));
    return { term: this.#term, success: true };
  }
  onAppendEntriesReply(from, reply, request) {
    this.#see(reply.term);
    if (!this.#progress || request.term !== this.#term) return;
    const p = this.#progress.get(from), log = this.#log;
    if (!reply.success) {
      if (request.prevLogIndex !== p.next - 1) return;
      const own = log.lastOf(reply.conflictTerm);
      p.next = Math.max(p.match + 1, Math.min(p.next - 1, own > 0 ? own + 1 : reply.conflictIndex));
      if (p.next <= request.prevLogIndex) this.#push(from);
      return;
    }
    const upTo = request.prevLogIndex + request.entries.length;
    if (upTo <= p.match) return;
    p.match = upTo;
    p.next = upTo + 1;
    for (let n = log.last; n > this.#done && log.term(n) === this.#term; n--)
      if (1 + [...this.#progress.values()].filter((q) => q.match >= n).length >= this.#quorum) this.#deliver(n);
    if (p.next <= log.last) this.#push(from);
  }
}
