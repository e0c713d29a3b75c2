package facts

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// LogBehind returns why a candidate's log is less up to date than a voter's, given their last
// entries, or 0 if it is not. Terms decide first, and lengths only break a tie (section 5.4.1).
func LogBehind(candidate, voter raft.Mark) raft.Reason {
	switch {
	case candidate.Term < voter.Term:
		return raft.WhyLogBehindTerm
	case candidate.Term == voter.Term && candidate.Index < voter.Index:
		return raft.WhyLogBehindIndex
	}
	return 0
}

// Refuser returns the voter that rejected a candidate with a ballot; ballot.Why is its reason. It
// returns nil if the vote was granted, or if the voter has since moved to a later term.
func Refuser(s *trace.State, candidate *trace.NodeState, ballot trace.Ballot) *trace.NodeState {
	voter := Node(s, ballot.Peer)
	if ballot.Granted || voter == nil || voter.ID == candidate.ID {
		return nil
	}
	if voter.Term > candidate.Term && !candidate.Pre {
		return nil
	}
	return voter
}

// RefusedForLog returns a voter that refused a candidate because of its log, and the reason:
// raft.WhyLogBehindTerm or raft.WhyLogBehindIndex. It returns nil unless the two logs still show
// the reason that the voter gave.
func RefusedForLog(s *trace.State, candidate *trace.NodeState) (*trace.NodeState, raft.Reason) {
	for _, ballot := range candidate.Tally {
		if voter := Refuser(s, candidate, ballot); voter != nil && ballot.Why != 0 &&
			ballot.Why == LogBehind(candidate.Log.Last(), voter.Log.Last()) {
			return voter, ballot.Why
		}
	}
	return nil, 0
}

// ReportsMismatch reports whether a reply, which may be nil, rejects an append because the follower
// lacks the previous entry.
func ReportsMismatch(r *raft.AppendEntriesReply) bool {
	if r == nil || r.Success {
		return false
	}
	return r.Why == raft.WhyLogTooShort || r.Why == raft.WhyLogConflict ||
		r.Why == raft.WhyLogMismatch
}

// RefusedAppend reports whether a message rejects an append because the follower lacked the
// previous entry, and the follower still lacks it. It returns that entry of the leader's log.
func RefusedAppend(s *trace.State, m *raft.Message) (previous Entry, ok bool) {
	reply, _ := m.Body.(*raft.AppendEntriesReply)
	leader := Node(s, m.To)
	if leader == nil || !ReportsMismatch(reply) {
		return Entry{}, false
	}
	term, ok := leader.Log.TermAt(reply.Rejected)
	previous = Entry{reply.Rejected, term}
	return previous, ok && previous.In(Node(s, m.From)).Lacks()
}
