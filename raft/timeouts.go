package raft

// Adaptive timeouts (Config.Adaptive). Raft makes progress only if an election fits into the
// election timeout (section 5.6). An election needs round trips and fsyncs, so a fixed timeout
// fails on a long link or a slow disk: every candidate gives up before its votes arrive.
//
// A server therefore uses two timeouts. Neither is ever below Config.ElectionMin:
//
//   - The heartbeat timeout is how long a follower waits for its leader. Heartbeats do not wait for
//     any disk, so this one depends only on the network, and failover stays fast on slow disks.
//   - The election timeout is how long a candidate and its voters wait for the result. It covers
//     the network and the disks, starts when the server's own vote is saved, and doubles after each
//     election that fails.
//
// latency.go has the measurements. None of this affects safety: leases use configured values only.
//
// A fixed timeout of a second would slow down every failover, and would still be too short for very
// slow disks. Backoff alone would cost several failed elections at each failover.

const (
	// maxElectionTimeout limits how far measurements and backoff can raise the election timeout.
	maxElectionTimeout = 5 * Second
	// relaxInterval is how often a server halves its election backoff while the cluster has a
	// leader.
	relaxInterval = 2 * Second

	// If a step is at least stallThreshold late, the process is assumed to have been stalled.
	// Timers then wait for stallGrace, so that the server can first read the messages that arrived
	// during the stall.
	stallThreshold = 20 * Millisecond
	stallGrace     = 25 * Millisecond

	// A disk counts as hung if a write makes no progress for hungDisk. The limit grows with the
	// measured fsync time, up to twice this value.
	hungDisk = 1250 * Millisecond
)

// adaptation is the state of the adaptive timeouts. It stays zero without Config.Adaptive.
type adaptation struct {
	backoff uint8 // how many times ElectionMin is doubled
	relaxAt Time  // when the backoff is next reduced

	// electingUntil is the end of the election in which this server has voted, or 0 once there is a
	// winner. Until then the server rejects pre-votes, which would interrupt the election.
	electingUntil Time
	// yielded is true if this server has already postponed its campaign in favour of another
	// server. It is reset when a leader is known or the term changes.
	yielded bool

	wakeAt     Time // Output.Wake of the previous step
	stall      Time // how late the current step is, if at least stallThreshold; otherwise 0
	graceUntil Time // after a stall, timeouts do not fire before this time

	reported Time // the election timeout in the last NoteTimeoutChanged; 0 for none
}

// heartbeatTimeout returns the minimum time that a follower waits for a message from its leader.
func (n *Node) heartbeatTimeout() Time { return max(n.cfg.ElectionMin, n.latency.network) }

// electionTimeout returns the minimum time that this server allows for an election.
func (n *Node) electionTimeout() Time {
	// Allow for three fsyncs: one that a voter may already have in progress, one that persists its
	// vote, and one as a safety margin.
	measured := n.latency.network + 3*n.latency.slowestDisk()
	adapted := max(measured, n.cfg.ElectionMin<<n.adaptation.backoff)
	return max(n.cfg.ElectionMin, min(adapted, maxElectionTimeout))
}

// quorumInterval returns the time within which a leader must hear from a quorum. A follower does
// not reply while it saves a new term or a snapshot, so the interval covers two fsyncs.
func (n *Node) quorumInterval() Time {
	return max(n.cfg.ElectionMin, n.latency.network+2*n.latency.slowestDisk())
}

// longestElection returns the upper end of the range from which the election timeout is chosen.
func (n *Node) longestElection() Time {
	timeout := n.electionTimeout()
	if timeout == n.cfg.ElectionMin {
		return n.cfg.ElectionMax
	}
	return timeout + max(n.cfg.ElectionMax-n.cfg.ElectionMin, timeout/2)
}

// setDeadline restarts the election timer with a random timeout (section 5.2).
func (n *Node) setDeadline(peer NodeID, why Reason) {
	low := n.heartbeatTimeout()
	high := low + n.cfg.ElectionMax - n.cfg.ElectionMin
	voted := n.role == Candidate || why == WhyGrantedVote || why == WhyVoteSaved
	if voted || why == WhyYielded {
		low, high = n.electionTimeout(), n.longestElection()
	}
	if voted && n.cfg.Adaptive {
		n.adaptation.electingUntil = n.now + low
	}
	// A server that has promised not to vote for others must not vote for itself either.
	span := Time(n.rand.Between(int64(low), int64(high))) + max(n.promisedTo-n.now-low, 0)
	n.electionAt = n.now + span
	t := n.newNote(NoteDeadlineSet)
	t.Why, t.Peer, t.Left = why, peer, span
}

// timedOut handles the expiry of the election timer.
func (n *Node) timedOut() {
	a := &n.adaptation
	n.quiescence.notifyAt = 0 // stop notifying a leader that has not responded for a whole timeout
	if n.cfg.Adaptive && (n.durable < n.hardWrite || n.now >= n.hungAt()) {
		n.setDeadline(0, WhyWaitsForDisk) // a new election would have to wait for the same disk
		return
	}
	if a.electingUntil != 0 {
		a.electingUntil, a.relaxAt = 0, n.now+relaxInterval
		if n.cfg.ElectionMin<<a.backoff < maxElectionTimeout {
			a.backoff++
		}
	}
	n.campaign(WhyElectionTimeout)
}

// voteSaved restarts the timer when this server's vote has become durable and can be sent, so that
// its own fsync does not count against the election.
func (n *Node) voteSaved() {
	if n.adaptation.electingUntil != 0 {
		n.setDeadline(0, WhyVoteSaved)
	}
}

// electing reports whether an election in which this server has voted may still succeed.
func (n *Node) electing() bool {
	until := n.adaptation.electingUntil
	return until != 0 && (n.now < until || n.durable < n.hardWrite)
}

// yield postpones this server's own campaign after it has granted a pre-vote. On a high-latency
// network several servers time out before any of them hears from the others, and they would split
// the vote. Of two pre-candidates, the one with the less up-to-date log yields, or the one with the
// higher ID if the logs are equal. A server yields only once, so a pre-candidate that can never win
// does not block the others.
func (n *Node) yield(to NodeID, last Mark) {
	if !n.cfg.Adaptive || n.adaptation.yielded || (n.role != Follower && n.role != PreCandidate) {
		return
	}
	if n.role == PreCandidate {
		if to > n.cfg.ID && n.rules.LogIsCurrent(n.log.last(), last) == WhyNone {
			return
		}
		n.becomeFollower(n.term, 0, WhyYielded)
	}
	n.adaptation.yielded = true
	n.setDeadline(to, WhyYielded)
}

// hasLeader is called while this server is leader or hears from a leader. It marks the election as
// finished, and gradually reduces the backoff and the latency estimates.
func (n *Node) hasLeader() {
	a := &n.adaptation
	a.electingUntil, a.yielded = 0, false
	if n.cfg.Adaptive && n.now >= a.relaxAt {
		a.relaxAt, a.backoff = n.now+relaxInterval, max(a.backoff, 1)-1
		n.ageLatency()
	}
}

// hungAt returns the time at which the disk will count as hung if the pending write makes no
// progress until then.
func (n *Node) hungAt() Time {
	if !n.cfg.Adaptive || n.durable == n.lastWrite {
		return never
	}
	limit := hungDisk + min(n.latency.disk+n.latency.disk/4, hungDisk)
	return max(n.writeSince, n.latency.progressAt) + max(limit, n.cfg.ElectionMax)
}

// resignAt returns the time at which this leader will step down because its disk is hung, or never.
func (n *Node) resignAt() Time {
	if at := n.hungAt(); at != never && n.cfg.CheckQuorum && len(n.conf().Voters) > 1 {
		return at
	}
	return never
}

// resign tells the most up-to-date follower to start an election, and steps down.
func (n *Node) resign() {
	// A leader with a full disk may have started a leadership transfer, which the hung disk write
	// blocks too. End it now, so that a follower is told to take over.
	if n.cfg.Space != nil && n.transfer.active() && !n.transfer.sent && !n.stopping {
		n.transfer.deadline = n.now
		n.steerTransfer()
	}
	if to := n.lastWord(WhyWaitsForDisk); to != 0 {
		n.note(Note{Kind: NoteTransferEnded, Why: WhyLostLeadership, Peer: to})
	}
	n.becomeFollower(n.term, 0, WhyWaitsForDisk)
}

// detectStall is called at the start of a step. If the step is much later than requested, the
// process was stalled, and detectStall starts a grace period in which no timeout fires.
func (n *Node) detectStall() {
	a := &n.adaptation
	a.stall = n.now - a.wakeAt
	if !n.started || a.stall < stallThreshold {
		a.stall = 0
	}
	switch {
	case a.graceUntil != 0 && n.now >= a.graceUntil:
		// End the grace period even if this step is late too, because timeouts must fire
		// eventually.
		a.graceUntil = 0
	case a.graceUntil == 0 && a.stall > 0:
		a.graceUntil = n.now + stallGrace + n.latency.network
	}
}

// due reports whether a timeout that ends at the given time fires in this step.
func (n *Node) due(at Time) bool { return n.now >= max(at, n.adaptation.graceUntil) }

// noteTimeout emits a NoteTimeoutChanged, with the main cause, if the election timeout has changed
// by 25 % or has returned to the configured value.
func (n *Node) noteTimeout() {
	a, l := &n.adaptation, &n.latency
	was, is := max(a.reported, n.cfg.ElectionMin), n.electionTimeout()
	if is == was || (is != n.cfg.ElectionMin && 4*max(was, is) < 5*min(was, is)) {
		return
	}
	why := WhySlowLink
	switch {
	case is == n.cfg.ElectionMin:
		why = WhyRecovered
	case n.cfg.ElectionMin<<a.backoff >= is:
		why = WhyElectionFailed
	case 3*l.slowestDisk() > l.network:
		why = WhySlowDisk
	}
	a.reported = is
	n.note(Note{Kind: NoteTimeoutChanged, Why: why, Left: is})
}
