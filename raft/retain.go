package raft

// Retaining the log for a member that installs a snapshot (Config.CatchUpBytes). The member needs
// the entries after the snapshot. If it takes longer to receive and restore the snapshot than the
// leader takes to reach its next one, the leader would have compacted those entries, and the member
// would install one snapshot after another.
//
// From the moment at which it offers a snapshot, the leader therefore does not compact the entries
// that the member will need. It stops retaining them when the member has caught up or does not
// respond, when they exceed CatchUpBytes, and when its own disk or that of the member is low
// on space.

const (
	// maxRetainSilence is how long a leader retains entries for a member that does not respond. A
	// member whose machine runs in the Raft loop does not respond while it restores the snapshot.
	maxRetainSilence = 10 * Second
	// retainedEntryCost is how many bytes an entry counts in addition to its body.
	retainedEntryCost = 192
)

// retained is a leader's record of the entries that it retains for one member.
type retained struct {
	after   Index // the index of the first snapshot that was offered; 0 if nothing is retained
	goal    Index // the commit index at the previous review
	heardAt Time  // the last review before which the member had responded
	// lastChunk is the final chunk of the snapshot, from when it is sent until the member responds.
	// The member checks the snapshot before it does, and the leader may meanwhile delete the file.
	// Repeating this chunk then avoids offering a newer snapshot that the member does not need.
	lastChunk *InstallSnapshot
}

// beginRetaining is called when a member is offered the newest snapshot. An earlier offer still
// counts, because the member may be restoring that snapshot while it is offered this one.
func (n *Node) beginRetaining(p *progress) {
	if n.cfg.CatchUpBytes > 0 && p.retained.after == 0 && !n.full {
		p.retained = retained{after: n.snapshot.Index, goal: n.commit, heardAt: n.now}
	}
}

// retainedAfter returns the index after which a member still needs the log.
func (p *progress) retainedAfter() Index { return max(p.retained.after, p.match) }

// compactionLimit returns the highest index, at most to, up to which the log can be compacted
// without removing entries that are retained for a member.
func (n *Node) compactionLimit(to Index) Index {
	for i := range n.peers {
		if p := &n.peers[i]; p.retained.after != 0 {
			to = min(to, p.retainedAfter())
		}
	}
	return to
}

// reviewRetention runs with each quorum check of a leader. It compacts the entries that no longer
// have to be retained.
func (n *Node) reviewRetention() {
	ended := false
	for i := range n.peers {
		p := &n.peers[i]
		if p.retained.after == 0 {
			continue
		}
		if p.contact == contactRecent {
			p.retained.heardAt = n.now
		}
		if why := n.whyNotRetain(p); why != WhyNone {
			n.endRetaining(p, why)
			ended = true
			continue
		}
		p.retained.goal = n.commit
	}
	if ended {
		n.cutBehindSnapshot()
	}
}

// whyNotRetain returns the reason to stop retaining entries for a member, or WhyNone.
func (n *Node) whyNotRetain(p *progress) Reason {
	switch {
	case p.state == Replicate && p.match >= p.retained.goal:
		return WhyCaughtUp
	case n.now-p.retained.heardAt >= maxRetainSilence:
		return WhyUnreachable
	case p.room != roomForAll:
		return WhyDiskFull
	case n.retainedBytes(p) > n.cfg.CatchUpBytes:
		return WhyTooLarge
	}
	return WhyNone
}

// retainedBytes returns the size of the entries that are retained for a member although the newest
// snapshot covers them.
func (n *Node) retainedBytes(p *progress) uint64 {
	after := max(p.retainedAfter(), n.log.base.Index)
	if after >= n.snapshot.Index {
		return 0
	}
	return n.snapshot.Pos - n.log.markAt(after).Pos +
		retainedEntryCost*uint64(n.snapshot.Index-after)
}

// stopRetaining stops retaining entries for all members. The caller must compact the log.
func (n *Node) stopRetaining(why Reason) {
	for i := range n.peers {
		if p := &n.peers[i]; p.retained.after != 0 {
			n.endRetaining(p, why)
		}
	}
}

func (n *Node) endRetaining(p *progress, why Reason) {
	p.retained = retained{}
	n.note(Note{Kind: NoteRetentionEnded, Why: why, Peer: p.id})
}
