package check

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// voted takes a vote: one for each server and term, over all its incarnations.
func (c *Checker) voted(n *node, term raft.Term, candidate raft.NodeID) {
	was, _ := n.votedFor(term)
	switch was.candidate {
	case candidate:
		n.voteAgain(term)
	case 0:
		n.putVote(vote{term: term, candidate: candidate, event: c.at, doubtful: n.doubtful})
	default:
		c.violate(votesKept, n, fmt.Sprintf("%v voted in term %d for %v and for %v.", n.id, term,
			was.candidate, candidate), []raft.NodeID{was.candidate, candidate}, was.event)
	}
}

// voteLeaves takes a vote that is sent, or counted by the candidate itself: it must be saved.
func (c *Checker) voteLeaves(n *node, term raft.Term, candidate raft.NodeID) {
	n.voteLeft(term)
	if n.voteSaved(term, candidate) {
		return
	}
	v, _ := n.votedFor(term)
	c.violate(votesKept, n, fmt.Sprintf("%v sent its vote for %v in term %d, but had saved term "+
		"%d with a vote for %v.", n.id, candidate, term, n.savedTerm, n.savedVote),
		[]raft.NodeID{candidate}, v.event)
}

// ownVoteCounts looks at the vote of a new leader for itself.
func (c *Checker) ownVoteCounts(n *node) {
	n.voteLeft(n.term)
	if !n.voteSaved(n.term, n.id) {
		c.violate(votesKept, n, fmt.Sprintf("%v became leader of term %d before its own vote was "+
			"saved: its disk has term %d with a vote for %v.", n.id, n.term, n.savedTerm,
			n.savedVote), nil)
	}
}

// lostTermOrVote compares what a server knows after a restart with what it had saved.
func (n *node) lostTermOrVote(s *trace.Started) lostLog {
	switch {
	case s.Term < n.savedTerm:
		return lostLog{olderTermText(n.id, n.savedTerm, s.Term), n.savedBy}
	case s.Term < n.floor.term:
		return lostLog{olderTermText(n.id, n.floor.term, s.Term), n.floor.by}
	case s.Term == n.savedTerm && n.savedVote != 0 && s.Vote != n.savedVote:
		return lostLog{fmt.Sprintf(
			"%v had saved its vote for %v in term %d and came back with a vote for %v.",
			n.id, n.savedVote, n.savedTerm, s.Vote), n.savedBy}
	}
	return lostLog{}
}
