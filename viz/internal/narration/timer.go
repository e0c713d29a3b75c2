package narration

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// FractionLeft returns the fraction of the interval [from, deadline] that remains at time now.
func FractionLeft(from, deadline, now raft.Time) float32 {
	if deadline <= from {
		return 0
	}
	return float32(deadline-min(max(now, from), deadline)) / float32(deadline-from)
}

// ShowsTimer reports whether a server's election timer is drawn.
func (t *Narrator) ShowsTimer(n *trace.NodeState) bool {
	return n.Deadline != 0 && facts.Running(n) && !t.hides(HideTimers) && n.Role != raft.Leader &&
		n.Role != raft.Learner
}

// HasLease reports whether a leader's lease is drawn. The lease may have expired.
func (t *Narrator) HasLease(n *trace.NodeState) bool {
	return facts.Running(n) && n.Role == raft.Leader && n.Lease > 0 && !t.hides(HideTimers)
}
