package raft

// Quiescence (Config.QuiesceAfter). An idle group can stop its heartbeats and election timers, so
// that a server can have hundreds of groups. The host must then detect by other means that a
// member has become unreachable, and call Unquiesce.
//
// All members share one counter for each term, which is sent in Message.Quiescence. An odd value
// means quiescent, and an even value means awake. The counter only grows, so a message that was
// delayed or duplicated cannot undo a later decision.
//
//  1. An idle leader makes its counter odd, and its heartbeats carry it.
//  2. An idle follower adopts the counter, stops its timer and replies with it. A busy follower
//     replies with the next even value, which ends the attempt.
//  3. When all members have replied with the odd value, the leader stops its heartbeats.
//  4. A server that has work again makes its counter even. A leader then sends heartbeats. A
//     follower notifies its leader, and repeats that until the leader has seen the new value.
//
// Time does not stop for a quiescent server: its leases expire, and it grants a voter's pre-vote
// like any server that has not heard from its leader recently.

// quiescence is a server's state in the quiescence protocol for the current term.
type quiescence struct {
	counter   uint64
	quiescent bool // the server's timers are stopped
	// changedAt is when a leader last had work (even counter) or asked to quiesce (odd counter).
	changedAt Time
	notifyAt  Time // when a follower next notifies its leader that it is awake; 0 for never
}

// requested reports whether the counter is odd, which means that quiescence is proposed or in
// effect.
func (q *quiescence) requested() bool { return q.counter%2 == 1 }

// idle reports whether this server has no pending work. On a leader, every member must also be
// healthy and up to date.
func (n *Node) idle() bool {
	last := n.log.lastIndex()
	busy := n.leader == 0 || n.stopped || n.stopping || n.transfer.active() ||
		n.change != nil || n.conf().Joint() || n.installing || n.doubtful || n.forgot || n.full ||
		n.needed || n.applied < last || n.durable < n.hardWrite || n.awaitsChunks() ||
		len(n.waiting)+len(n.reads)+len(n.asks)+len(n.readies) > 0
	if busy || n.role != Leader {
		return !busy
	}

	for i := range n.peers {
		p := &n.peers[i]
		if p.id == n.cfg.ID {
			continue
		}

		isBehind := p.state != Replicate || p.match < last
		isRecovering := p.regain > 0
		lacksSpace := p.room != roomForAll || p.waitsForSpace
		if !p.member || p.contact == contactLost || isBehind || isRecovering || lacksSpace {
			return false
		}
	}

	// A leader that is not the most preferred server still has to transfer leadership.
	return n.rank(n.cfg.ID) == 0
}

// proposeQuiescence is called before a leader's heartbeats. It asks the members to quiesce when the
// group has been idle for long enough, and gives up if they have not all agreed in time.
func (n *Node) proposeQuiescence() {
	q := &n.quiescence
	switch {
	case n.cfg.QuiesceAfter == 0:
	case !n.idle(), q.requested() && n.now >= q.changedAt+n.electionTimeout():
		n.stayAwake(WhyHasWork)
	case !q.requested() && n.now >= q.changedAt+n.cfg.QuiesceAfter:
		q.counter, q.changedAt = q.counter+1, n.now
	}
}

// quiescenceFromLeader processes the quiescence counter of an append from the leader.
func (n *Node) quiescenceFromLeader(counter uint64) {
	q := &n.quiescence
	if counter >= q.counter {
		q.notifyAt = 0
	}
	if counter == q.counter {
		return
	}
	newer := n.rules.NewerQuiescence(q.counter, counter)
	if newer == q.counter {
		return
	}
	q.counter = newer
	if q.requested() && (n.cfg.QuiesceAfter == 0 || !n.idle()) {
		q.counter++
	}
	if q.requested() {
		n.quiesce()
	} else {
		n.restartTimers(WhyHeardLeader)
	}
}

// quiescenceFromFollower processes the quiescence counter of a member's reply.
func (n *Node) quiescenceFromFollower(p *progress, counter uint64) {
	q := &n.quiescence
	p.quiescence = max(p.quiescence, counter)
	if counter > q.counter {
		n.stayAwake(WhyMemberAwake)
		q.counter = max(q.counter, counter+counter%2)
	}
}

// settleQuiescence runs after the inputs of a step, while this server is quiescent or has asked the
// others to quiesce. It wakes a server that has work, and lets a leader quiesce when all members
// have agreed.
func (n *Node) settleQuiescence() {
	if !n.idle() {
		n.stayAwake(WhyHasWork)
		return
	}
	if n.role != Leader {
		return
	}
	for i := range n.peers {
		if p := &n.peers[i]; p.id != n.cfg.ID && p.quiescence != n.quiescence.counter {
			return
		}
	}
	n.quiesce()
}

func (n *Node) quiesce() {
	if !n.quiescence.quiescent {
		n.quiescence.quiescent = true
		n.note(Note{Kind: NoteQuiesced, Term: n.term, Peer: n.leader})
	}
}

// stayAwake ends quiescence, or a pending proposal to quiesce, and schedules a message to inform
// the other side: a heartbeat on a leader, or a notification on a follower.
func (n *Node) stayAwake(why Reason) {
	q := &n.quiescence
	q.changedAt = n.now
	if !q.requested() {
		return
	}
	q.counter++
	if n.role == Leader {
		n.heartbeatAt = n.now
	} else {
		q.notifyAt = max(n.now, 1)
	}
	n.restartTimers(why)
}

// restartTimers starts the timers of a server that was quiescent.
func (n *Node) restartTimers(why Reason) {
	if !n.quiescence.quiescent {
		return
	}
	n.quiescence.quiescent = false
	n.note(Note{Kind: NoteUnquiesced, Why: why, Term: n.term, Peer: n.leader})
	if n.role == Leader {
		n.quorumAt = n.now + n.quorumInterval()
	} else {
		n.setDeadline(0, WhyUnquiesced)
	}
}

// notifyLeader notifies the leader that this follower needs heartbeats again. The message has the
// form of a reply to a heartbeat.
func (n *Node) notifyLeader() {
	q := &n.quiescence
	switch {
	case n.leader == 0:
		q.notifyAt = 0
	case n.now >= q.notifyAt:
		q.notifyAt = n.now + n.cfg.Heartbeat
		n.send(n.leader, &AppendEntriesReply{Why: WhyUnquiesced}, 0)
	}
}

// wakes reports whether an input ends quiescence. It returns false for heartbeats of the current
// term and their replies, because the quiescence counter in those messages decides instead.
func (n *Node) wakes(in *Input) bool {
	switch in.Kind {
	case InputWake, InputSaved, InputApplied, InputSnapshotted, InputProgress, InputCompact,
		InputQueued, InputServedReads, InputMachineBusy, InputLowSpace:
		return false
	case InputReceive:
		switch in.Message.Body.(type) {
		case *AppendEntries, *AppendEntriesReply:
			return in.Message.Term > n.term
		}
	}
	return true
}
