package receipts

// This file checks a simulated server's response to a leadership transfer against what was
// observed. The engine for etcd's library reports success as soon as the leader steps down, for any
// reason, and a refusal when it stops waiting for a successor that can still win. Its responses
// cannot be changed, because they are part of the runs that released links replay.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// handover is a transfer whose response says more than was observed. It is zero for any other.
type handover struct {
	disputed bool
	// The transfer has succeeded if successor wins the election of term.
	successor raft.NodeID
	term      raft.Term
}

// checkTransfer corrects the response that a server has just sent, unless the events support it.
func (r *Receipt) checkTransfer(b *trace.Answered, s *trace.State) {
	a, work := &r.Last, &r.Work
	successor := s.Node(work.Successor)
	switch {
	case r.Op != "transfer" || b.Due == 0 || work.request != b.Request:
	case b.Outcome == raft.OutcomeRefused && b.Why == raft.WhyTimeout && work.Told:
		a.Outcome, r.handover.disputed = raft.OutcomeUnknown, true
	case b.Outcome != raft.OutcomeOK, r.Key == a.Node.String():
	case successor == nil: // the leader was to choose a successor, and has found none
		a.Outcome, r.handover.disputed = raft.OutcomeRefused, true
	case b.Leader != successor.ID && (successor.Role != raft.Leader || successor.Term <= work.Term):
		a.Outcome, a.Why = raft.OutcomeUnknown, raft.WhyLostLeadership
		r.handover = handover{true, successor.ID, work.Term + 1}
	}
}

// elected confirms the transfers that were waiting for a server to win the election of a term.
func (l *Log) elected(k uint64, leader raft.NodeID, term raft.Term) {
	recent := l.recent()
	for i, h := range recent {
		if h.latest().handover != (handover{true, leader, term}) {
			continue
		}
		r := *h.latest()
		r.handover, r.Last.Outcome, r.Last.Why = handover{}, raft.OutcomeOK, raft.WhyNone
		if r.ended {
			r.Status, r.AnsweredBy = Confirmed, r.Last.Node
		}
		recent[i] = append(h, version{k, r})
	}
}

// Result returns how the last attempt has ended, given what its client was told.
func (r *Receipt) Result(told trace.Returned) trace.Returned {
	if r.handover.disputed {
		told.Outcome, told.Why, told.Retry = r.Last.Outcome, r.Last.Why, false
	}
	return told
}

// ConfirmedBy returns the transfer that the k-th event has confirmed after its response had
// arrived, or nil. That event must be the newest one, and not a Returned event.
func (l *Log) ConfirmedBy(k uint64) *Receipt {
	for _, h := range l.recent() {
		if v := &h[len(h)-1]; v.ordinal == k && v.Op == "transfer" && v.Status == Confirmed {
			return &v.Receipt
		}
	}
	return nil
}
