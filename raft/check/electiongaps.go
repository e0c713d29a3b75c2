package check

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file keeps the checks of terms, votes and leaders running when events are missing. They rely
// only on the order of each server's own events.

// resumeElections checks the term, vote and role in a key frame against what the server reported
// before the gap. That finds violations whose events were dropped, for example by an older server.
func (c *Checker) resumeElections(n *node, f *trace.NodeState) {
	if c.cover.limits&(Polled|SomePolled) != 0 || !n.resumes && c.cover.limits&Adapted != 0 {
		// A polled state may combine a role and a term from different moments.
		n.deaf = max(n.deaf, f.Term)
		return
	}
	switch {
	case f.Boot != n.boot || !f.Alive:
		// After a restart that was not seen, the server may have lost any vote lawfully.
		n.votes, n.deaf = nil, max(n.deaf, f.Term)
	case f.Term > n.term:
		n.deaf = max(n.deaf, f.Term-1)
	default:
		c.termTo(n, f.Term, false)
	}
	if f.Vote != 0 && f.Term > n.gone {
		n.doubtful = n.doubtful && f.Doubtful // if in doubt before and after the gap
		c.voted(n, f.Term, f.Vote)
	}
	if f.Leader != 0 {
		n.followed = f.Term
	}
	if f.Role == raft.Leader {
		c.leads(n, f.Term)
	}
}

// electionOnly checks a decision of a server whose log is not known.
func (c *Checker) electionOnly(n *node, note *raft.Note) {
	switch note.Kind {
	case raft.NoteTermAdvanced, raft.NoteBecameFollower, raft.NoteBecameLearner:
		c.termTo(n, note.Term, false)
	case raft.NoteBecameCandidate:
		c.termTo(n, note.Term, false)
		c.voted(n, note.Term, n.id)
	case raft.NoteBecameLeader:
		c.termTo(n, note.Term, false)
		c.leads(n, note.Term)
	case raft.NoteVoteGranted:
		if !note.Pre {
			c.termTo(n, note.Term, false)
			c.voted(n, note.Term, note.Peer)
		}
	}
	n.deaf = max(n.deaf, n.term)
}

// maxOpenElections is how many elections wait for their voters to be heard.
const maxOpenElections = 8

// awaitVoters postpones the count of a new leader's votes, because some may not have arrived yet.
func (c *Checker) awaitVoters(e election) {
	if len(c.elections) == maxOpenElections {
		c.elections = slices.Delete(c.elections, 0, 1)
	}
	c.elections = append(c.elections, e)
	c.settleElections()
}

// settleElections counts the votes of postponed elections. A server counts against a leader once
// its own events show that its vote can no longer have elected that leader: it has voted for
// another server, has moved to a later term, or already follows a leader in that term.
func (c *Checker) settleElections() {
	for i := range c.elections {
		e := &c.elections[i]
		c.countVotes(e, func(m *node) (vote, bool) {
			v, known := m.recordedVote(e.term)
			return v, known && (v.candidate != 0 || m.term > e.term || m.followed == e.term)
		})
	}
}
