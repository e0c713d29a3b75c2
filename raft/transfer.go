package raft

// transfer is a handing over of leadership (thesis 3.10): no proposals are taken, the target gets
// all that it lacks, and is then told to stand for election at once.
type transfer struct {
	ref      Ref // of who asked; 0 for the node's own wish
	to       NodeID
	sent     bool // TimeoutNow has left; whatever comes now, the target may win
	deadline Time
	term     Term
}

// active reports whether a transfer is under way.
func (t *transfer) active() bool { return t.to != 0 }

// transferAsked takes a wish to hand over leadership to a server, or to the best one (0).
func (n *Node) transferAsked(to NodeID, asked Reason) {
	if to == 0 && n.role == Leader {
		if p := n.bestPeer(); p != nil {
			to = p.id
		}
	}
	if to == n.cfg.ID && n.role == Leader && !n.transfer.active() {
		n.answerTransfer(n.cause, OutcomeOK, WhyNone)
		return
	}
	if why := n.mayTransfer(to); why != WhyNone {
		n.note(Note{Kind: NoteTransferRefused, Why: why, Peer: to})
		n.answerTransfer(n.cause, OutcomeRefused, why)
		return
	}
	n.transfer = transfer{ref: n.cause, to: to, deadline: n.now + n.longestElection(), term: n.term}
	n.note(Note{Kind: NoteTransferBegun, Why: asked, Peer: to, Index: n.log.lastIndex()})
	n.dropTransferReads()
	n.peer(to).dirty = true
}

// dropTransferReads refuses the reads that came before a transfer and are not proven yet.
func (n *Node) dropTransferReads() {
	for _, r := range n.reads {
		if r.from == 0 {
			n.refuseRead(r.ref, WhyTransferring)
		} else {
			n.send(r.from, &ReadIndexReply{ID: r.id, Why: WhyTransferring}, 0)
		}
	}
	n.reads = n.reads[:0]
}

// mayTransfer says why leadership cannot go to a server now; WhyNone if it can.
func (n *Node) mayTransfer(to NodeID) Reason {
	p := n.peer(to)
	switch {
	case n.role != Leader:
		return WhyNotLeader
	case n.transfer.active():
		return WhyTransferring
	case n.confIndex() > n.commit || n.conf().Joint() || n.change != nil:
		return WhyChanging
	case p == nil || !n.conf().Voter(to):
		return WhyNotVoter
	case !p.alive():
		return WhyUnreachable
	case p.state == Snapshot:
		return WhyInstalling
	case p.room != roomForAll:
		return WhyDiskFull
	}
	return WhyNone
}

func (n *Node) answerTransfer(ref Ref, outcome Outcome, why Reason) {
	if ref != 0 {
		n.answer(Answer{Ref: ref, Outcome: outcome, Why: why, Leader: n.leader, Term: n.term})
	}
}

// bestPeer returns the best successor among the voters that have responded recently, or nil.
func (n *Node) bestPeer() *progress {
	var best *progress
	for i := range n.peers {
		p := &n.peers[i]
		if p.id == n.cfg.ID || !n.conf().Voter(p.id) || p.state == Snapshot || !p.alive() ||
			p.room != roomForAll {
			continue
		}
		if best == nil || n.betterSuccessor(p, best) {
			best = p
		}
	}
	return best
}

// betterSuccessor reports whether p could serve clients sooner than other. A state machine that is
// behind usually takes longer to catch up than a log, so it is compared first.
func (n *Node) betterSuccessor(p, other *progress) bool {
	switch behind := n.machineIsBehind(p); {
	case behind != n.machineIsBehind(other):
		return !behind
	case p.logDeleted != other.logDeleted:
		return other.logDeleted
	case behind && p.machine.next != other.machine.next:
		return p.machine.next > other.machine.next
	case p.match != other.match:
		return p.match > other.match
	case n.isRecovering(p) != n.isRecovering(other):
		return n.isRecovering(other)
	}
	return n.outranks(p, other)
}

// isRecovering reports whether a member may still be recovering after it started with an empty or
// rolled-back store. That includes the members of a new cluster. Catching up is not enough: the
// member must also learn that the no-op which the leader appended for it is committed (forgot.go).
func (n *Node) isRecovering(p *progress) bool { return n.cfg.AwaitRecovery && p.regain != 0 }

// steerTransfer sends TimeoutNow once the target has caught up, and aborts a transfer that times
// out. With AwaitProposals, it also waits for pending proposals. If only those hold up the transfer
// at its deadline, it sends TimeoutNow instead of aborting. Sending TimeoutNow resets the deadline.
func (n *Node) steerTransfer() {
	t := &n.transfer
	p := n.peer(t.to)
	expired := n.now >= t.deadline
	targetReady := p != nil && !t.sent && p.match == n.log.lastIndex() && !n.isRecovering(p)
	handOver := !expired
	if n.cfg.AwaitProposals {
		// The target can save an entry before a quorum or this server has. If it campaigned then,
		// this server would step down and answer that proposal with OutcomeUnknown.
		handOver = len(n.waiting) == 0 || expired
	}
	switch {
	case targetReady && handOver:
		t.sent = true
		t.deadline = n.now + n.electionTimeout()
		n.note(Note{Kind: NoteTransferSent, Peer: t.to, Index: p.match})
		n.send(t.to, &TimeoutNow{LastIndex: p.match}, 0)
	case expired || p == nil:
		n.abortTransfer(WhyTimeout)
	}
}

// lastWord has the voter that is closest to this leader's log stand for election at once, as this
// one can save nothing any more: so nobody has to wait for a time-out. It returns that voter, or 0.
func (n *Node) lastWord(why Reason) NodeID {
	p := n.bestPeer()
	if p == nil || p.state != Replicate || n.mayTransfer(p.id) != WhyNone {
		return 0
	}
	last := p.next - 1 // what is on its way arrives before the word does
	n.note(Note{Kind: NoteTransferBegun, Why: why, Peer: p.id, Index: last})
	n.note(Note{Kind: NoteTransferSent, Peer: p.id, Index: last})
	n.send(p.id, &TimeoutNow{LastIndex: last}, 0)
	return p.id
}

// abortTransfer takes leadership back. Where leases are in use an entry is appended, and the lease
// stays away until it is committed: a TimeoutNow that is still on its way can win no election then.
func (n *Node) abortTransfer(why Reason) {
	t := n.transfer
	n.transfer = transfer{}
	outcome := OutcomeRefused
	if t.sent {
		outcome = OutcomeUnknown
	}
	n.note(Note{Kind: NoteTransferEnded, Why: why, Peer: t.to})
	n.answerTransfer(t.ref, outcome, why)
	n.preferFailed()
	n.transferFailed(&t)
	if n.stopping {
		n.becomeFollower(n.term, 0, WhyStopping)
		return
	}
	if t.sent && n.cfg.LeaseReads {
		n.leaseHold = n.create(EntryNoop, nil, WhyTransferring)
	}
	if p := n.peer(t.to); p != nil {
		p.dirty = true
	}
}

// handedOver answers who asked for a transfer when it is known who leads now.
func (n *Node) handedOver(leader NodeID) {
	t := n.transfer
	if !t.active() {
		return
	}
	n.transfer = transfer{}
	if leader == t.to {
		n.note(Note{Kind: NoteTransferEnded, Why: WhyLeaderFound, Peer: leader})
		n.answerTransfer(t.ref, OutcomeOK, WhyNone)
		return
	}
	n.note(Note{Kind: NoteTransferEnded, Why: WhyLeaderKnown, Peer: leader})
	n.answerTransfer(t.ref, OutcomeRefused, WhyLeaderKnown)
}

// lostTransfer ends a transfer of which nothing was heard: whether the target won is not known.
func (n *Node) lostTransfer() {
	t := n.transfer
	if n.now < t.deadline+n.longestElection() {
		return
	}
	n.transfer = transfer{}
	n.note(Note{Kind: NoteTransferEnded, Why: WhyTimeout, Peer: t.to})
	n.answerTransfer(t.ref, OutcomeUnknown, WhyTimeout)
}

// timeoutNow stands for election at the leader's word, without asking first: the leader has stopped
// taking proposals for it. An old word, or one to a server whose log has moved on, is ignored.
func (n *Node) timeoutNow(m *Message, t *TimeoutNow) {
	switch {
	case m.Term != n.term || n.leader != m.From || n.role == Leader:
		n.ignore(m, WhyStaleTerm)
	case !n.conf().Voter(n.cfg.ID):
		n.ignore(m, WhyNotVoter)
	case n.installing:
		n.ignore(m, WhyInstalling)
	case n.stopping || n.leaving:
		n.ignore(m, WhyStopping)
	case n.doubtful:
		n.ignore(m, WhyDoubtful)
	case n.heldBack() != WhyNone:
		n.ignore(m, n.heldBack())
	case n.full:
		n.ignore(m, WhyDiskFull)
	case t.LastIndex != n.log.lastIndex():
		n.ignore(m, WhyLogConflict)
	default:
		n.observeTransfer(n.term + 1)
		n.becomeCandidate(WhyTransfer)
	}
}
