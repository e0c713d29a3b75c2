package narration

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Tally is a server's progress towards a majority: the votes of a candidate, or the saved copies of
// an entry that a leader knows of. The zero tally is not drawn.
type Tally struct {
	Yes, No, Of int
	Needs       int  // 0 in a joint configuration, where no single number is enough
	pre         bool // it counts pre-votes
}

// decisionTime is how long a won election or a commit is highlighted, in the time of the run. For
// that long, a commit is shown even if the leader is already counting the copies of a later entry.
const decisionTime = 2 * raft.Millisecond

// TallyOf returns the votes, copies or replies that a server is counting, or has just counted.
func (t *Narrator) TallyOf(n *trace.NodeState) Tally {
	switch s := t.server(n); {
	case s.Campaigns() && !t.hides(HideRoles|HideVotes):
		return t.votesOf(s)
	case s.Leads():
		if count := t.leaderCount(n).Count; count.New.Of > 1 && !count.Joint() {
			return Tally{Yes: count.New.Yes, Of: count.New.Of, Needs: count.New.Needs()}
		}
	}
	return Tally{}
}

// CountedEntry returns the index of the entry whose copies a leader counts, or 0.
func (t *Narrator) CountedEntry(n *trace.NodeState) raft.Index {
	return t.leaderCount(n).Entry.Index
}

// votesOf counts the answers to a campaign. The two halves of a joint configuration share one row.
func (t *Narrator) votesOf(s *assessment.Server) Tally {
	c := Tally{Yes: s.Votes.New.Yes, No: s.Refusals.New.Yes, Of: len(s.Config.Voters),
		pre: s.Role == raft.PreCandidate}
	if !s.Config.Joint() {
		c.Needs = assessment.Share{Of: c.Of}.Needs()
	}
	for _, id := range s.Config.Outgoing {
		if !assessment.Has(s.Config.Voters, id) {
			c.Of++
			if s.VotedFor(id) {
				c.Yes++
			}
		}
	}
	return c
}

// leaderCount returns the statement about what a leader is counting, or has just counted: the
// replies for a read, the copies of an entry, or its votes.
func (t *Narrator) leaderCount(n *trace.NodeState) (s status.Statement) {
	if t.hides(HideRoles) || !t.server(n).Leads() {
		return s
	}
	s = status.First(t.Assessment, status.Subject{Request: t.readAt(n)}, status.CountsReplies,
		status.StillLeads)
	if s.Kind != nil {
		return s
	}
	if t.Unhurried && !t.hides(HideCommit|HideLogs) {
		s = t.first(n, status.BelievesSaved, status.JustCommitted)
		isLast := s.Entry.Index == n.Log.Last().Index
		lingers := s.Kind != nil && isLast && t.recentTally(s.At) && !t.countsLostCopy(n, s)
		if (s.Kind != nil && t.Now-s.At <= decisionTime) || lingers {
			return s
		}
		s = t.first(n, status.CountsCopies)
		if s.Kind != nil {
			return s
		}
	}
	if !t.hides(HideVotes) && t.recentTally(n.Since) {
		return t.first(n, status.Elected)
	}
	return status.Statement{}
}

// countsLostCopy reports whether a leader's count for a committed entry includes a server that has
// since lost that entry.
func (t *Narrator) countsLostCopy(n *trace.NodeState, s status.Statement) bool {
	return s.Kind == status.JustCommitted &&
		t.Assessment.SavedCopies(t.server(n), s.Entry).New.Yes < s.Count.New.Yes
}

// recentTally is like recent, for a count that is complete. A paused lesson leaves it out sooner,
// because the lesson's own text may be about another majority.
func (t *Narrator) recentTally(at raft.Time) bool {
	const inLesson = 37 * raft.Millisecond
	return t.recent(at) && (t.Annotated || t.Readable > 0 || t.Now-at <= inLesson)
}

// HasSaved reports whether a server's disk holds an entry, in its log or in its snapshot.
func (t *Narrator) HasSaved(n *trace.NodeState, e EntrySelector) bool {
	return (e.Server == 0 || e.Server == n.ID) && t.server(n).HasSaved(t.selected(e))
}

// selected returns the entry of a selector. Without a term, that is the first one at its index.
func (t *Narrator) selected(e EntrySelector) assessment.Entry {
	for i := 0; i < len(t.nodes) && e.Term == 0; i++ {
		e.Term = t.server(t.nodes[i]).At(e.Index).Term
	}
	return assessment.Entry{Index: e.Index, Term: e.Term}
}

// SavedText returns how many voters have saved an entry, such as "saved on 3 of 5".
func (t *Narrator) SavedText(e EntrySelector) string {
	return t.word(status.SavedOn.About(t.Assessment,
		status.Subject{Server: t.Assessment.Server(t.everyone[0]), Entry: t.selected(e)})).Long
}
