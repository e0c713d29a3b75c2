package check

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// leaderContact records when a server last accepted a message from its leader.
type leaderContact struct {
	leader raft.NodeID // 0 for none
	term   raft.Term
	at     raft.Time
}

// recordTermChange is called when a server moves to a new term. It saves the server's last contact
// with its previous leader and the input that caused the change, for checkDisruption.
func (c *Checker) recordTermChange(n *node) {
	n.left, n.leftFor = leaderContact{}, c.cause
	if n.heard.term == n.term && (n.role == raft.Follower || n.role == raft.Learner) {
		n.left = n.heard
	}
	n.heard = leaderContact{}
}

// checkDisruption checks a server that has answered a vote request. If the server heard from its
// leader within the minimum election timeout, it must not have adopted the candidate's term (thesis
// 4.2.3). The rule does not apply to leadership transfers, or to clusters without pre-vote.
func (c *Checker) checkDisruption(n *node, note *raft.Note) {
	m, w := c.peek(note.Peer), n.left
	if note.Pre || w.leader == 0 || w.leader == note.Peer || m == nil || !c.facts.preVotes ||
		n.leftFor != c.cause {
		return
	}
	a := &m.campaigns[note.Term%maxCampaigns]
	if a.term != note.Term || a.transfer || note.Term != n.term {
		return
	}
	if c.isRecent(n, w) {
		c.violate(termsUndisturbed, n, fmt.Sprintf("%v had heard its leader %v %d ms before, and "+
			"went from term %d to term %d because %v asked for its vote.", n.id, w.leader,
			int64(c.since(n, w)/raft.Millisecond), w.term, note.Term, note.Peer),
			[]raft.NodeID{w.leader, note.Peer}, a.event)
	}
}

// since returns the time since a contact with a leader, on the server's own clock.
func (c *Checker) since(n *node, w leaderContact) raft.Time {
	return (c.now - w.at) * (1_000_000 + raft.Time(n.drift)) / 1_000_000
}

// isRecent reports whether a contact is within the minimum election timeout.
func (c *Checker) isRecent(n *node, w leaderContact) bool {
	return c.since(n, w)+raft.Millisecond < c.shortest
}

// clockSet records a server's new clock drift. It discards the server's timer state, because
// durations that span the change cannot be computed.
func (c *Checker) clockSet(b *trace.ClockSet) {
	if n := c.peek(b.Node); n != nil {
		n.drift, n.heard, n.left, n.deadline = b.Clock.Drift, leaderContact{}, leaderContact{}, 0
	}
}
