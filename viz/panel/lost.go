package panel

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// ackLimit is the maximum number of acknowledged writes that a Book retains.
const ackLimit = 1024

// ack is a log entry whose write was acknowledged to a client.
type ack struct {
	k     uint64 // the ordinal of the event that acknowledged it
	index raft.Index
	term  raft.Term
}

// acknowledge records the k-th event if it acknowledges a write to a client.
func (b *Book) acknowledge(k uint64, ev *trace.Event) {
	e, ok := ev.Body.(trace.Returned)
	if !ok || e.Outcome != raft.OutcomeOK || e.Index == 0 || e.Term == 0 {
		return
	}
	if len(b.acks) >= ackLimit {
		b.acks = append(b.acks[:0], b.acks[ackLimit/4:]...)
	}
	b.acks = append(b.acks, ack{k, e.Index, e.Term})
}

// Lost identifies an acknowledged write that a server has overwritten. Index is 0 if there is none.
type Lost struct {
	Index raft.Index
	Term  raft.Term
}

// lost returns the lost write that is easiest for the user to see. That is the write which the most
// servers have overwritten with a different value; the newest write wins a tie. It searches only
// after the checker has reported a lost write.
func (b *Book) lost(in *Input, s *trace.State) (found Lost) {
	broken := false
	for i := range s.Broken {
		broken = broken || s.Broken[i].Check == "writesKept"
	}
	if !broken || in.Bodies == nil {
		return found
	}
	best := 0
	for _, a := range b.acks {
		if a.k >= in.Ordinal {
			break
		}
		if seen := visibleLoss(s, in.Bodies, a); seen > 0 && seen >= best {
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
		if !held || t == a.term || a.index <= n.Log.Base.Index ||
			a.index > n.Commit && n.Role != raft.Leader {
			// The server has no conflicting entry, or it is a follower whose conflicting entry is
			// uncommitted and may yet be replaced by the write.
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
