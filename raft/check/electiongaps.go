package check

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file keeps the checks of terms, votes and leaders running when some events are missing.
// These checks rely only on the order of each server's own events.

// resumeElections compares the term, vote and role in a key frame (full state) with the values that
// the server reported before a gap in its events. This finds violations even if their events were
// dropped, for example by an older server version.
func (c *Checker) resumeElections(n *node, f *trace.NodeState) {
	if c.cover.limits&(Polled|SomePolled) != 0 || (!n.resumes && c.cover.limits&Adapted != 0) {
		// A polled state may combine a role and a term from different moments.
		n.deaf = max(n.deaf, f.Term)
		return
	}

	switch {
	case f.Boot != n.boot || !f.Alive:
		// The server restarted during the gap, so it may legitimately have lost its votes.
		n.votes, n.deaf = nil, max(n.deaf, f.Term)
	case f.Term > n.term:
		n.deaf = max(n.deaf, f.Term-1)
	default:
		c.termTo(n, f.Term, false)
	}

	if f.Vote != 0 && f.Term > n.gone {
		// The checker treats the server as doubtful (it may have lost data) only if it was doubtful
		// both before and after the gap in its events.
		n.doubtful = n.doubtful && f.Doubtful
		c.voted(n, f.Term, f.Vote)
	}
	if f.Leader != 0 {
		n.followed = f.Term
	}
	if f.Role == raft.Leader {
		c.leads(n, f.Term)
	}
}

// electionOnly runs the checks of terms, votes and leaders on a decision note. It is used for a
// server whose log is not known.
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

// maxOpenElections is the maximum number of elections whose vote count can be postponed.
const maxOpenElections = 8

// awaitVoters postpones checking a new leader's quorum, because the events of some voters may not
// have reached the checker yet.
func (c *Checker) awaitVoters(e election) {
	if len(c.elections) == maxOpenElections {
		c.elections = slices.Delete(c.elections, 0, 1)
	}
	c.elections = append(c.elections, e)
	c.settleElections()
}

// settleElections counts the votes of postponed elections. A server counts as not having voted for
// the leader only when its own events prove it: it has voted for another server, has moved to a
// later term, or already follows a leader in that term. The last two prove nothing if the server
// may have lost its vote together with its data.
func (c *Checker) settleElections() {
	for i := range c.elections {
		e := &c.elections[i]
		c.countVotes(e, func(m *node) (vote, bool) {
			v, known := m.recordedVote(e.term)
			movedOn := m.term > e.term || m.followed == e.term
			mayHaveLostVote := c.ownServers && (m.doubtful || e.term <= m.doubtedUntil)
			return v, known && (v.candidate != 0 || (movedOn && !mayHaveLostVote))
		})
	}
}

// trackDoubt records that a real server has reached a term, if that server is still in doubt.
func (c *Checker) trackDoubt(n *node, term raft.Term) {
	if c.ownServers && n.doubtful {
		n.doubtedUntil = max(n.doubtedUntil, term)
	}
}
