package raft

// Followers that wait for disk space. The wait lasts until a snapshot is finished, which can take
// longer than the TTL of a lock. A renewal cannot overtake an entry in the log, so the log must not
// have entries that a quorum is unable to store.
//
// A follower therefore reports in its acknowledgements that it is waiting, and a leader that needs
// this follower for a quorum proposes only commands that Config.Frees allows, such as renewals. The
// follower still accepts those. It also accepts entries that were proposed before its report
// arrived, if the leader cannot commit them without this follower. ClaimProposal limits these
// entries to about Config.MaxWindow.

// spaceWait is the state of a follower whose last claim for entries has failed.
type spaceWait struct {
	active bool
	commit Index // the leader's commit index
	since  Time  // when the leader's commit index stalled with entries outstanding
	needed bool  // commits have stalled for an election timeout, so this follower is needed
	taken  int   // bytes accepted during the wait, except for commands that Config.Frees allows
}

// claimWhileWaiting reports whether a follower accepts an append although its ordinary claim has
// failed, and if so claims size bytes for it.
func (n *Node) claimWhileWaiting(a *AppendEntries, size uint64) bool {
	w := &n.spaceWait
	if !w.active || a.Commit > w.commit || a.Commit == a.Last {
		w.active, w.commit, w.since = true, a.Commit, n.now
	}
	w.needed = w.needed || n.now-w.since >= n.electionTimeout()
	if size == 0 {
		return w.needed
	}
	ordinary := 0
	for i := range a.Entries {
		if e := &a.Entries[i]; n.isNewCommand(e) && !n.frees(e.Data) {
			ordinary += len(e.Data)
		}
	}
	// A leader of release 0.10 or earlier keeps proposing, so the bytes must be limited here too.
	allowed := ordinary == 0 || (w.needed && w.taken < n.cfg.MaxWindow)
	if allowed && n.cfg.Space.ClaimLog(size, ClaimDelete) {
		w.taken += ordinary
		return true
	}
	if w.needed {
		w.needed, w.since = false, n.now
	}
	return false
}

// quorumWaitsForSpace reports whether a new entry might not commit until a follower has freed
// space. A follower that is behind does not count towards the quorum, because it may run out of
// space before it reaches the new entry.
func (n *Node) quorumWaitsForSpace() bool {
	waits := false
	for i := range n.peers {
		waits = waits || n.peers[i].waitsForSpace
	}
	return waits && !n.rules.Agree(n.tallyPeers(func(p *progress) bool {
		return p.takesAll() && !p.waitsForSpace && p.match >= n.commit
	}))
}
