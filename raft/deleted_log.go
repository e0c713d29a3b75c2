package raft

// Deleted logs. If the files of a running server are deleted, its writes and fsyncs still succeed,
// but everything is lost when the process exits. That process may have the only copy of the data,
// and a backup needs a leader that has committed an entry of its term. The server therefore keeps
// voting and replicating, and Raft's rules for elections and commits count it as before.
//
// Only the replies to clients change. A server is intact unless it has reported that its log was
// deleted. A leader does not commit an entry for which a client is waiting until a quorum of intact
// servers has saved it. If no such quorum is reachable, the leader answers the waiting clients with
// OutcomeUnknown and refuses new proposals. No client then waits for an entry, so the rest of the
// log is committed as usual, and reads continue.

import "github.com/raftarium/raftarium/raft/quorum"

// deletion is what a server knows about deleted logs in its group.
type deletion struct {
	own bool // this server's log was deleted
	// seen is set once any server's log is known to be deleted. Until then, the functions in this
	// file return at once, because they run for each proposal and acknowledgement.
	seen bool
}

// learnDeletion records on a leader whether the sender of a reply has reported a deleted log. Only
// a restart of the sender clears the record, because a reply from before the deletion may arrive
// late.
func (n *Node) learnDeletion(p *progress, m *Message) {
	if p.boot != m.FromBoot {
		p.logDeleted = false
	}
	if m.LogDeleted {
		p.logDeleted, n.deletion.seen = true, true
	}
}

// isIntact reports whether a server's log exists, as far as this leader knows.
func (n *Node) isIntact(p *progress) bool {
	if p.id == n.cfg.ID {
		return !n.deletion.own
	}
	return !p.logDeleted
}

// savedByIntactQuorum returns the highest index that a quorum of intact servers has saved.
func (n *Node) savedByIntactQuorum() Index {
	voters, outgoing := n.roomToCount()
	for i := range n.peers {
		p := &n.peers[i]
		match := p.match
		if !n.isIntact(p) {
			match = 0
		}

		if p.voter {
			voters = append(voters, match)
		}
		if p.outgoing {
			outgoing = append(outgoing, match)
		}
	}
	index, _ := quorum.ReachedBoth(voters, outgoing)
	return index
}

// limitCommit takes an index that Raft's rules allow the leader to commit. It lowers that index if
// the commit would report success to a client whose entry no quorum of intact servers has saved.
func (n *Node) limitCommit(index Index) Index {
	if !n.deletion.seen {
		return index
	}

	safe := max(n.commit, n.savedByIntactQuorum())
	if c := n.change; c != nil && c.last && c.index > safe {
		index = min(index, c.index-1)
	}
	for _, w := range n.waiting {
		if w.index > safe {
			return min(index, w.index-1)
		}
	}
	return index
}

// lacksIntactQuorum reports whether deleted logs keep a leader from acknowledging entries under the
// given configuration. It returns false if the leader reaches no quorum at all, because deleted
// logs are not the cause then.
func (n *Node) lacksIntactQuorum(conf *Configuration) bool {
	if !n.deletion.seen || !n.hearsQuorum() {
		return false
	}
	if conf.Joint() && !n.hasIntactMajority(conf.Outgoing) {
		return true
	}
	return !n.hasIntactMajority(conf.Voters)
}

// hasIntactMajority reports whether a majority of the voters is intact and reachable. A server that
// is yet to be added counts as both.
func (n *Node) hasIntactMajority(voters []NodeID) bool {
	tally := quorum.Tally{Of: len(voters)}
	for _, id := range voters {
		p := n.peer(id)
		isReachable := p == nil || id == n.cfg.ID || p.alive()
		if isReachable && (p == nil || n.isIntact(p)) {
			tally.Yes++
		}
	}
	return tally.Won()
}

// deletionPreventsChange reports whether a leader must refuse to change to the configuration want.
// It accepts a change that leaves a quorum of intact servers, even if there is none now.
func (n *Node) deletionPreventsChange(want *Configuration) bool {
	if n.lacksIntactQuorum(want) {
		return true
	}

	// A repeated change succeeds without a new entry, so limitCommit does not cover it.
	isRepeated := n.deletion.seen && want.Pack() == n.packed()
	return isRepeated && n.confIndex() > n.savedByIntactQuorum()
}

// abandonWithoutIntactQuorum answers the clients whose entries cannot reach a quorum of intact
// servers, and commits what limitCommit has held back for them.
func (n *Node) abandonWithoutIntactQuorum() {
	if !n.lacksIntactQuorum(n.conf()) {
		return
	}

	n.dropProposals(WhyLogDeleted)
	if n.change != nil && n.change.last {
		n.endChange(OutcomeUnknown, WhyLogDeleted)
	}
	n.commitAsLeader()
}

// transferToIntact makes a leader whose log was deleted transfer leadership to an intact server.
// On some systems, this leader cannot read its snapshot or its older entries any more, so a
// follower that needs them would never catch up.
func (n *Node) transferToIntact() {
	if n.transfer.active() || n.stopping || n.now < n.preferAt {
		return
	}
	n.preferAt = n.now + n.cfg.ElectionMin

	p := n.bestPeer()
	if p == nil || !n.isIntact(p) || n.mayTransfer(p.id) != WhyNone {
		return
	}
	if p.match >= n.commit && !n.machineIsBehind(p) {
		n.cause = 0
		n.transferAsked(p.id, WhyLogDeleted)
	}
}
