package narration

// This file chooses the words in a server's header.

import (
	"cmp"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// RoleText returns the role of a server, and a shorter form for narrow cards.
func (t *Narrator) RoleText(n *trace.NodeState) (long, brief string) {
	s := t.server(n)
	isParticipant := s.Runs() && (s.Member() || s.Leads() || s.Campaigns())
	if t.hides(HideRoles) && isParticipant {
		return "Server", ""
	}
	w := t.word(status.Role(t.Assessment, s))
	return w.Long, w.Short
}

// TermText returns a text such as "term 2", or "" if the server's term is hidden or unknown.
func (t *Narrator) TermText(n *trace.NodeState) string {
	if t.hides(HideTerms) || !n.Known || !n.Alive {
		return ""
	}
	return t.Number(TermOf, uint64(n.Term))
}

// Status returns the most important fact about a server other than its role and term, or "". It
// leaves out the count of votes or copies if the server has seats, which show that count.
func (t *Narrator) Status(n *trace.NodeState, hasSeats bool) string {
	s := t.server(n)
	if text := t.Condition(n); text != "" || !s.Runs() || t.hides(HideLabels) {
		return text
	}

	switch {
	case s.RemovedButRuns() && s.Campaigns() && !t.hides(HideRoles):
		return t.word(t.first(n, status.Removed)).Detail
	case s.Role == raft.Learner:
		return t.word(t.first(n, status.Learner)).Detail
	case s.Role == raft.Follower:
		if t.hides(HideVotes|HideRoles) || t.Disks {
			return ""
		}
		return t.short(n, status.VotedFor)
	case t.RateText(n) != "":
		return t.RateText(n)
	}

	count := t.TallyOf(n)
	counting := count.Yes < count.Needs && !hasSeats
	if counting && s.Campaigns() {
		return t.short(n, status.SavesVote, status.HasVotes, status.HasPreVotes)
	} else if counting {
		if s := t.leaderCount(n); s.Kind == status.CountsCopies || s.Kind == status.CountsReplies {
			return t.word(s).Short
		}
	}

	if t.hides(HideTimers) {
		return ""
	}
	return t.short(n, status.HasLease)
}

// Condition returns what is unusual about a server, or "".
func (t *Narrator) Condition(n *trace.NodeState) string {
	switch s := t.server(n); {
	case s.Obscurity == assessment.NotVisible:
		return cmp.Or(t.short(n, status.Reported), t.word(t.first(n, status.NotVisible)).Detail)
	case s.IsDown() && t.hides(HideCaptions) && s.Cause != downcause.Broken && !s.Process:
		return ""
	case s.IsDown():
		return t.short(n, status.DownBecause)
	case s.Doubtful:
		return t.short(n, status.InDoubt)
	}

	var leadership string
	if t.Leads(n) {
		leadership = t.short(n, status.HandsOver)
		if leadership == "" && !t.hides(HideTimers) {
			leadership = t.short(n, status.LeaseExpired)
		}
		if leadership == "" && !t.Spotlight.question {
			leadership = t.short(n, status.LeadsAlone)
			if leadership != "" && !t.hides(HideTimers) {
				// A lease lets it answer reads without a majority.
				leadership = t.Join(leadership, t.short(n, status.HasLease))
			}
		}
		leadership = cmp.Or(leadership, t.short(n, status.BelievesItLeads))
	}

	text := t.Join(leadership, t.short(n, status.DiskFault, status.WrongClock))
	return t.Join(text, t.short(n, status.Joining, status.Leaving))
}

// Leads reports whether a server is drawn as a leader.
func (t *Narrator) Leads(n *trace.NodeState) bool {
	return !t.hides(HideRoles) && t.Assessment.Crowned(t.server(n))
}

// IsLearner reports whether a server is drawn as a learner. A server that is not a member has the
// same role in Raft, but nobody sends it the log.
func (t *Narrator) IsLearner(n *trace.NodeState) bool {
	return n.Role == raft.Learner && !t.hides(HideRoles) && t.server(n).Member()
}

// RateText returns the commit rate if n leads a cluster under load, or "".
func (t *Narrator) RateText(n *trace.NodeState) string {
	if t.Rate == 0 || t.server(n) != t.Assessment.Leader || !t.Annotated {
		return ""
	}
	rate := t.Rate
	if s := t.first(n, status.CommitsUnderLoad); s.Kind != nil { // the headline has this number
		rate = uint64(s.Number)
	}
	return t.Around("", rate, " entries/s")
}

// Lag returns the statement about how many of the leader's entries a server lacks, if known.
func (t *Narrator) Lag(n *trace.NodeState) status.Statement { return t.first(n, status.Lags) }

// LagText returns a long and a brief label for the result of Lag. Both are "" if the lag is not
// shown.
func (t *Narrator) LagText(n *trace.NodeState, lag *status.Statement) (long, brief string) {
	minLag := int64(3)                // a smaller lag is normal while a write is being replicated
	if t.Assessment.Source.Observes { // a lag that matters has a condition, or soon will
		minLag = max(minLag, int64(t.Rate/4))
	}
	if t.Annotated && (!t.server(n).Runs() || t.Assessment.Affected(t.server(n))) {
		minLag = 1
	}
	notable := lag.Number >= minLag && (t.own == nil || !t.own.MergesEntries())
	// A server that is permanently down will never catch up.
	if !notable || t.hides(HideLabels|HideLogs) || t.server(n).Liveness == assessment.Gone {
		return "", ""
	}
	w := t.word(*lag)
	return w.Long, w.Short
}
