package raft

// countOwnMatch counts the leader itself as one of those who have saved its entries.
func (n *Node) countOwnMatch() {
	if n.role == Leader {
		n.commitAsLeader()
	}
}

// commitAsLeader commits what a quorum has saved, if it is of the leader's own term; entries of
// earlier terms are committed with it, never by counting (section 5.4.2).
func (n *Node) commitAsLeader() {
	own := n.peer(n.cfg.ID)
	own.match = n.rules.OwnMatch(n.log.lastIndex(), n.log.saved())
	own.next = n.log.lastIndex() + 1
	if n.commit == n.log.lastIndex() {
		return // most answers come late
	}
	voters, outgoing := n.roomToCount()
	forgot := false
	for i := range n.peers {
		p := &n.peers[i]
		match := p.match
		if p.regain != 0 && !n.regained(p) {
			match, forgot = 0, true
		}
		if p.voter {
			voters = append(voters, match)
		}
		if p.outgoing {
			outgoing = append(outgoing, match)
		}
	}
	index, count := n.rules.Reached(own.match, voters, outgoing)
	if forgot {
		if all := n.savedByAll(); all > index {
			index, count = all, len(n.conf().Members())
		}
	}
	index = n.limitCommit(index)
	if index <= n.commit || !n.rules.MayCommit(n.log.term(index), n.term) {
		return
	}
	n.setCommit(index, WhyQuorumSaved).Count = uint32(count)
	if n.cfg.LazyInterval > 0 {
		n.chooseLazy()
	}
	if forgot { // some may count from now on
		n.settleDoubt()
		n.commitAsLeader()
	}
}

// roomToCount returns empty slices for an index of each peer. The rules are functions in variables,
// so Go would allocate anew whatever is given to them.
func (n *Node) roomToCount() (voters, outgoing []Index) {
	if k := len(n.peers); cap(n.matches[0]) < k {
		n.matches = [2][]Index{make([]Index, 0, k), make([]Index, 0, k)}
	}
	return n.matches[0], n.matches[1]
}

// commitAsFollower takes the leader's word, as far as the logs are proven equal.
func (n *Node) commitAsFollower(leader NodeID, leaderCommit, proven Index) {
	index := n.rules.FollowerCommit(n.commit, leaderCommit, proven, n.log.lastIndex())
	if index > n.commit {
		n.setCommit(index, WhyLeaderCommitted).Peer = leader
	}
}

// machineApplied records the machine's progress. See Applied for an index after the commit index.
func (n *Node) machineApplied(index Index) {
	if n.role == Leader && index > n.commit {
		n.setCommit(index, WhySnapshotHolds)
		return
	}
	n.applied = max(n.applied, index)
}

// setCommit commits up to an index; what else there is to tell goes into the note that it gives.
func (n *Node) setCommit(index Index, why Reason) *Note {
	if index > n.log.lastIndex() {
		n.broken("commit %d is beyond the log's end %d", index, n.log.lastIndex())
	}
	n.commit = index
	t := n.newNote(NoteCommitAdvanced)
	t.Why, t.Index, t.LogTerm = why, index, n.log.term(index)
	return t
}

// toHandOut gives up to which index the machine may have entries; that of the last one that it has
// had if there are no more.
func (n *Node) toHandOut() Index {
	if n.installing {
		return n.applying
	}
	return max(n.applying, min(n.commit, n.log.saved()))
}

// handOut gives the machine what is committed and saved here, and answers the proposals among it.
func (n *Node) handOut() {
	to := n.toHandOut()
	if most := n.applying + Index(n.cfg.MaxApply); n.cfg.MaxApply > 0 {
		to = min(to, most) // the next step goes on
	}
	if to == n.applying {
		return
	}
	n.out.Apply = n.log.slice(n.applying+1, to)
	n.applying = to
	k := 0
	for ; k < len(n.waiting) && n.waiting[k].index <= to; k++ {
		w := n.waiting[k]
		n.answer(Answer{Ref: w.ref, Outcome: OutcomeOK, Leader: n.cfg.ID, Index: w.index,
			Term: w.term})
	}
	n.waiting = append(n.waiting[:0], n.waiting[k:]...)
}

// dropProposals answers all that wait: they are in a log that may or may not prevail, so what
// becomes of them is unknown here.
func (n *Node) dropProposals(why Reason) {
	for _, w := range n.waiting {
		n.answer(Answer{Ref: w.ref, Outcome: n.rules.LostOutcome(), Why: why, Leader: n.leader,
			Index: w.index, Term: w.term})
	}
	n.waiting = n.waiting[:0]
}
