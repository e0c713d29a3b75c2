package panel

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// ackLimit is the maximum number of acknowledgements that a Book retains. A write has two: the
// server sends one, and the client receives it.
const ackLimit = 2048

// ack is a log entry whose write was acknowledged to a client.
type ack struct {
	k        uint64 // the ordinal of the event that acknowledged it
	index    raft.Index
	term     raft.Term
	event    trace.EventID
	received bool // the event is the client's
}

// acknowledge records the k-th event if it acknowledges a write to a client.
func (b *Book) acknowledge(k uint64, ev *trace.Event) {
	a, ok := ack{k: k, event: ev.ID}, false
	switch e := ev.Body.(type) {
	case trace.Answered:
		a.index, a.term, ok = e.Index, e.Term, e.Outcome == raft.OutcomeOK
	case trace.Returned:
		a.index, a.term, ok = e.Index, e.Term, e.Outcome == raft.OutcomeOK
		a.received = true
	}
	if !ok || a.index == 0 || a.term == 0 {
		return
	}
	if len(b.acks) >= ackLimit {
		b.acks = append(b.acks[:0], b.acks[ackLimit/4:]...)
	}
	b.acks = append(b.acks, a)
}

// reportedLoss returns the write whose acknowledgement is the evidence of the first writesKept
// violation before an ordinal.
func (b *Book) reportedLoss(ordinal uint64) Lost {
	for _, v := range b.violations {
		if v.k < ordinal && v.v.Check == "writesKept" {
			return v.write
		}
	}
	return Lost{}
}

// writeIn returns the write that one of the events acknowledges.
func (b *Book) writeIn(events []trace.EventID) Lost {
	for _, a := range b.acks {
		if slices.Contains(events, a.event) {
			return Lost{a.index, a.term}
		}
	}
	return Lost{}
}

// Lost identifies an acknowledged write that a server has overwritten. Index is 0 if there is none.
type Lost struct {
	Index raft.Index
	Term  raft.Term
}

// Lost returns the lost write that is easiest for the user to see. That is the write which the most
// servers have overwritten with a different value; the newest write wins a tie. It searches only
// after the checker has reported a lost write, and only among the events before an ordinal.
func (b *Book) Lost(ordinal uint64, s *trace.State, bodies *trace.Bodies) (found Lost) {
	broken := false
	for i := range s.Broken {
		broken = broken || s.Broken[i].Check == "writesKept"
	}
	if !broken || bodies == nil {
		return found
	}
	best := 0
	for _, a := range b.acks {
		if a.k >= ordinal {
			break
		}
		if !a.received {
			continue
		}
		if seen := visibleLoss(s, bodies, a); seen > 0 && seen >= best {
			best, found = seen, Lost{a.index, a.term}
		}
	}
	return found
}

// visibleLoss returns a score for how clearly the logs show that write a was lost. It returns 0 if
// no server has overwritten the entry.
func visibleLoss(s *trace.State, bodies *trace.Bodies, a ack) (seen int) {
	const otherValue, noValue, sameValue = 100, 10, 1
	var write raft.Entry // loaded lazily, because most writes are not overwritten
	for i := range s.Nodes {
		n := &s.Nodes[i]
		t, held := n.Log.TermAt(a.index)
		conflicts := held && t != a.term && a.index > n.Log.Base.Index
		if !conflicts {
			continue
		}
		// A follower's uncommitted entry does not show that the write was lost, because a leader
		// that has the write may still overwrite that entry.
		if a.index > n.Commit && n.Role != raft.Leader {
			continue
		}

		if write.Index == 0 {
			var ok bool
			if write, ok = bodies.Get(a.index, a.term); !ok || !writes(&write) {
				return 0
			}
		}

		other, ok := bodies.Get(a.index, t)
		switch {
		case !ok || !writes(&other):
			seen += noValue
		case label(&other, n.Machine) != label(&write, n.Machine):
			seen += otherValue
		default:
			seen += sameValue
		}
	}
	return seen
}

// writes reports whether an entry changes a value.
func writes(e *raft.Entry) bool {
	if e.Kind == raft.EntryNoop || e.Kind == raft.EntryConfig || len(e.Data) == 0 {
		return false
	}
	c, err := machine.DecodeCommand(e.Data)
	return err != nil || c.Op != machine.OpGet
}
