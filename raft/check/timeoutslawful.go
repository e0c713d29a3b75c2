package check

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// checkTimeoutReset checks that a server had a valid reason to reset its election timeout (Figure
// 2, rules for followers): it heard from the leader of its term, granted a vote, or started an
// election.
func (c *Checker) checkTimeoutReset(n *node, note *raft.Note) {
	was := n.deadline
	n.deadline = c.now + note.Left*1_000_000/(1_000_000+raft.Time(n.drift))
	switch note.Why {
	case raft.WhyHeardLeader:
		n.heard = leaderContact{note.Peer, n.term, c.now}
		switch l := c.facts.leaderOf(n.term); {
		case l == nil && !c.facts.forgotten(n.term):
			c.violate(timeoutsLawful, n, fmt.Sprintf("%v reset its election timeout for %v, "+
				"and nobody leads term %d.", n.id, note.Peer, n.term), []raft.NodeID{note.Peer})
		case l != nil && l.id != note.Peer && !c.alsoLeads(note.Peer, n.term):
			c.violate(timeoutsLawful, n, fmt.Sprintf("%v reset its election timeout for %v, "+
				"and %v leads term %d.", n.id, note.Peer, l.id, n.term),
				[]raft.NodeID{note.Peer, l.id}, l.event)
		}
	case raft.WhyGrantedVote:
		if n.votedAt != c.now {
			c.violate(timeoutsLawful, n, fmt.Sprintf("%v reset its election timeout for %v, "+
				"and has not given it a vote.", n.id, note.Peer), []raft.NodeID{note.Peer})
		}
	case raft.WhyPromised: // the server was asked to campaign, but must wait for a lease to expire
	case raft.WhyYielded:
		if n.preVoted != c.now {
			c.violate(timeoutsLawful, n, fmt.Sprintf("%v reset its election timeout for %v, "+
				"and has not given it a vote.", n.id, note.Peer), []raft.NodeID{note.Peer})
		}
	case raft.WhyVoteSaved, raft.WhyUnquiesced: // the election timer was not running
	case raft.WhyForgot, raft.WhyInstalling, raft.WhyWaitsForDisk:
		// The timeout has expired, but the server is not allowed to start an election.
	default:
		if c.timerMustRun(n, was) {
			left := int64((was - c.now) / raft.Millisecond)
			c.violate(timeoutsLawful, n, fmt.Sprintf("%v reset its election timeout %d ms "+
				"before its end because %s.", n.id, left, note.Why.String()), nil)
		}
	}
}

// alsoLeads reports whether server id is currently leader of the term. If a term has two leaders,
// that is reported as its own violation, and their followers are not blamed.
func (c *Checker) alsoLeads(id raft.NodeID, term raft.Term) bool {
	m := c.peek(id)
	return m != nil && m.role == raft.Leader && m.term == term
}

// timerMustRun reports whether a server must let its election timer run on: it is a follower, its
// deadline has not passed, and it has not just started or just stepped down.
func (c *Checker) timerMustRun(n *node, deadline raft.Time) bool {
	return c.now+raft.Millisecond < deadline && n.role == raft.Follower && !n.starting &&
		n.ledUntil != c.now
}
