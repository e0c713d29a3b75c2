package check

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// quiescenceFacts holds the quiescence state that a server has reported in one term and since its
// last restart.
type quiescenceFacts struct {
	term      raft.Term
	boot      uint32
	quiescent bool
	since     trace.EventID // the event in which the server became quiescent
	sent      uint64        // the highest quiescence counter that the server has sent
}

// quiescence returns the server's quiescenceFacts. It resets them first if the server has restarted
// or changed its term.
func (n *node) quiescence() *quiescenceFacts {
	if q := &n.quiesce; q.term != n.term || q.boot != n.boot {
		*q = quiescenceFacts{term: n.term, boot: n.boot}
	}
	return &n.quiesce
}

// quiescenceChanged records that a server has become quiescent or has woken.
func (c *Checker) quiescenceChanged(n *node, note *raft.Note) {
	q := n.quiescence()
	q.quiescent, q.since = note.Kind == raft.NoteQuiesced, c.at
}

// timedOutQuiescent checks a follower whose election timeout has expired. If the follower's leader
// is quiescent, the follower must have sent the leader a request to resume heartbeats. The request
// need not have arrived.
func (c *Checker) timedOutQuiescent(n *node, note *raft.Note) {
	if note.Why != raft.WhyElectionTimeout || n.role != raft.Follower ||
		n.quiescence().sent%2 == 0 {
		return
	}
	for i := range c.nodes {
		l := &c.nodes[i]
		// Compare the quiescence counters. A higher counter on the leader is no violation: a leader
		// that has removed this follower can quiesce again without the follower's agreement.
		if q := l.quiescence(); l.role == raft.Leader && l.term == n.term && q.quiescent &&
			q.sent <= n.quiescence().sent {
			c.violate(quiescenceAgreed, n, fmt.Sprintf("%v timed out because its leader %v is "+
				"quiescent, and it never told %v that it needs heartbeats again.", n.id, l.id,
				l.id), []raft.NodeID{l.id}, l.quiescence().since)
		}
	}
}
