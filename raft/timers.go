package raft

// never is the deadline of a timer that is not running.
const never = Time(1) << 62

// timers acts on every timer that has expired.
func (n *Node) timers() {
	if n.awaitsChunks() && n.now-n.offeredAt >= incomingTimeout {
		n.discardIncoming()
	}
	if n.quiescence.requested() {
		n.settleQuiescence()
	}
	switch {
	case n.quiescence.quiescent:
	case n.role == Leader:
		n.leaderTimers()
	default:
		if n.transfer.active() {
			n.lostTransfer()
		}
		if n.due(n.campaignAt()) && !n.stopping {
			n.timedOut()
		}
		if n.quiescence.notifyAt != 0 {
			n.notifyLeader()
		}
	}
}

func (n *Node) leaderTimers() {
	if n.due(n.quorumAt) {
		n.checkQuorum()
	}
	if n.role == Leader && n.due(n.resignAt()) {
		n.resign()
	}
	switch {
	case n.role != Leader:
	case n.full:
		n.steerRoom()
	case n.deletion.own:
		n.transferToIntact()
	default:
		n.steerPreference()
	}
	if n.role == Leader && n.now >= n.heartbeatAt {
		if n.cfg.TrackMachines {
			n.assessMachine()
		}
		n.heartbeat()
	}
}

// wake returns the time at which the next timer expires, or never if no timer is running.
func (n *Node) wake() Time {
	grace := n.adaptation.graceUntil
	at := max(n.campaignAt(), grace)
	switch {
	case n.stopped:
		return never
	case n.toHandOut() > n.applying:
		return n.now
	case n.quiescence.quiescent:
		return never
	case n.role == Leader:
		at = n.lazyWake(min(n.heartbeatAt, max(min(n.quorumAt, n.resignAt()), grace)))
	case n.stopping:
		at = never
	}

	if n.quiescence.notifyAt != 0 {
		at = min(at, n.quiescence.notifyAt)
	}

	switch {
	case n.transfer.active() && n.role == Leader:
		at = min(at, n.transfer.deadline)
	case n.transfer.active():
		// A former leader waits beyond the transfer's deadline to learn whether the target won the
		// election; see lostTransfer.
		at = min(at, n.transfer.deadline+n.longestElection())
	case len(n.asks) > 0 && n.role != Leader && n.leader != 0:
		at = min(at, n.asks[0].sent+n.electionTimeout())
	}
	return at
}
