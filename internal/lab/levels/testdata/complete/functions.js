// raftarium api 1
function lastTerm(s) { return s.entries[s.entries.length - 1][0]; }
function lastIndex(s) { return s.entries.length - 1; }
function disk(n) { n.save([n.s.term, n.s.vote, n.s.entries]); }
function arm(n) { n.setElectionTimer(250 + Math.floor(Math.random() * 250)); }
function quorum(n) { return Math.floor((n.peers.length + 1) / 2) + 1; }
function see(n, term) {
  const s = n.s;
  if (term <= s.term) return;
  if (s.mode === "leader") arm(n);
  s.term = term;
  s.vote = null;
  s.mode = "follower";
  disk(n);
}
function deliver(n, upTo) {
  const s = n.s;
  while (s.done < upTo) {
    s.done++;
    n.apply(s.done, s.entries[s.done][1]);
  }
}
function push(n, k) {
  const s = n.s, p = s.next[k] - 1;
  n.sendAppendEntries(n.peers[k], {
    term: s.term, leaderId: n.id, prevLogIndex: p, prevLogTerm: s.entries[p][0],
    entries: s.entries.slice(p + 1).map(e => ({ term: e[0], command: e[1] })),
    leaderCommit: s.done,
  });
}
function beat(n) {
  n.peers.forEach((_, k) => push(n, k));
  n.setHeartbeatTimer(80);
}
class Raft extends Server {
  get currentTerm() { return this.s.term; }
  get role() { return this.s.mode; }
  onStart(saved) {
    const [term, vote, entries] = saved || [0, null, [[0, null]]];
    this.s = { term, vote, entries, mode: "follower", done: 0, yes: [], next: [], match: [] };
    arm(this);
  }
  onElectionTimeout() {
    const s = this.s;
    if (s.mode === "leader") return;
    s.term++;
    s.mode = "candidate";
    s.vote = this.id;
    s.yes = [this.id];
    disk(this);
    arm(this);
    for (const p of this.peers) this.sendRequestVote(p, { term: s.term, candidateId: this.id, lastLogIndex: lastIndex(s), lastLogTerm: lastTerm(s) });
  }
  onHeartbeatTimeout() { if (this.s.mode === "leader") beat(this); }
  onRequestVote(from, q) {
    see(this, q.term);
    const s = this.s;
    const fresh = (q.lastLogTerm - lastTerm(s) || q.lastLogIndex - lastIndex(s)) >= 0;
    const ok = q.term === s.term && fresh && (s.vote === null || s.vote === from);
    if (ok) { s.vote = from; disk(this); arm(this); }
    return { term: s.term, voteGranted: ok };
  }
  onRequestVoteReply(from, r, q) {
    see(this, r.term);
    const s = this.s;
    if (s.mode !== "candidate" || q.term !== s.term || !r.voteGranted) return;
    if (!s.yes.includes(from)) s.yes.push(from);
    if (s.yes.length < quorum(this)) return;
    s.mode = "leader";
    s.next = this.peers.map(() => s.entries.length);
    s.match = this.peers.map(() => 0);
    beat(this);
  }
  onAppendEntries(from, q) {
    see(this, q.term);
    const s = this.s;
    if (q.term < s.term) return { term: s.term, success: false };
    s.mode = "follower";
    arm(this);
    if (s.entries[q.prevLogIndex]?.[0] !== q.prevLogTerm) return { term: s.term, success: false };
    let at = q.prevLogIndex;
    for (const e of q.entries) {
      at++;
      if (s.entries[at]?.[0] === e.term) continue;
      s.entries.length = at;
      s.entries.push([e.term, e.command]);
    }
    disk(this);
    deliver(this, Math.min(q.leaderCommit, at));
    return { term: s.term, success: true };
  }
  onAppendEntriesReply(from, r, q) {
    see(this, r.term);
    const s = this.s, k = this.peers.indexOf(from);
    if (s.mode !== "leader" || q.term !== s.term) return;
    if (!r.success) {
      if (q.prevLogIndex !== s.next[k] - 1) return;
      s.next[k] = Math.max(s.match[k] + 1, s.next[k] - 1);
      push(this, k);
      return;
    }
    s.match[k] = Math.max(s.match[k], q.prevLogIndex + q.entries.length);
    s.next[k] = s.match[k] + 1;
    const top = [lastIndex(s), ...s.match].sort((a, b) => b - a)[quorum(this) - 1];
    if (s.entries[top][0] === s.term) deliver(this, top);
  }
  onCommand(command) {
    const s = this.s;
    if (s.mode !== "leader") return null;
    s.entries.push([s.term, command]);
    disk(this);
    this.peers.forEach((_, k) => push(this, k));
    return lastIndex(s);
  }
}
