package check

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/say"
)

// timeoutBegins judges a server that begins its election time-out anew (Figure 2, rules for
// followers): it has heard the leader of its term, has given its vote, or stands for election.
func (c *Checker) timeoutBegins(n *node, note *raft.Note) {
	was := n.deadline
	n.deadline = c.now + note.Left*1_000_000/(1_000_000+raft.Time(n.drift))
	switch note.Why {
	case raft.WhyHeardLeader:
		n.heard = word{note.Peer, n.term, c.now}
		switch l := c.facts.leaderOf(n.term); {
		case l == nil && !c.facts.forgotten(n.term):
			c.violate(timeoutsLawful, n, say.Textf("%v reset its election timeout for %v, "+
				"and nobody leads term %d.", n.id, note.Peer, n.term), []raft.NodeID{note.Peer})
		case l != nil && l.id != note.Peer && !c.alsoLeads(note.Peer, n.term):
			c.violate(timeoutsLawful, n, say.Textf("%v reset its election timeout for %v, "+
				"and %v leads term %d.", n.id, note.Peer, l.id, n.term),
				[]raft.NodeID{note.Peer, l.id}, l.event)
		}
	case raft.WhyGrantedVote:
		if n.votedAt != c.now {
			c.violate(timeoutsLawful, n, say.Textf("%v reset its election timeout for %v, "+
				"and has not given it a vote.", n.id, note.Peer), []raft.NodeID{note.Peer})
		}
	case raft.WhyPromised: // it was asked to stand, and has to wait
	case raft.WhyYielded:
		if n.preVoted != c.now {
			c.violate(timeoutsLawful, n, say.Textf("%v reset its election timeout for %v, "+
				"and has not given it a vote.", n.id, note.Peer), []raft.NodeID{note.Peer})
		}
	case raft.WhyVoteSaved, raft.WhyUnquiesced: // its timer was not running
	case raft.WhyForgot, raft.WhyInstalling, raft.WhyWaitsForDisk:
		// The timeout is over by its own clock, and it may not start an election.
	default:
		if c.mustWait(n, was) {
			left := int64((was - c.now) / raft.Millisecond)
			c.violate(timeoutsLawful, n, say.Textf("%v reset its election timeout %d ms "+
				"before its end because %s.", n.id, left, note.Why.String()), nil)
		}
	}
}

// alsoLeads reports whether a server leads a term that has another leader: then it is that which is
// wrong.
func (c *Checker) alsoLeads(id raft.NodeID, term raft.Term) bool {
	m := c.peek(id)
	return m != nil && m.role == raft.Leader && m.term == term
}

// mustWait reports whether a server may do nothing about its time-out but let it end: it follows,
// and has neither just started nor just led.
func (c *Checker) mustWait(n *node, deadline raft.Time) bool {
	return c.now+raft.Millisecond < deadline && n.role == raft.Follower && !n.starting &&
		n.ledUntil != c.now
}
