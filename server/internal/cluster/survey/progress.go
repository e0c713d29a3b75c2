package survey

import (
	"time"

	"github.com/raftarium/raftarium/raft"
)

// maxDelay is how far a member may trail a busy leader and still count as caught up, unless the
// election timeout is longer.
const maxDelay = time.Second

// Progress decides, over repeated surveys of one Raft group, which index a member must reach to
// count as caught up. The zero value is ready to use.
//
// Under load a healthy follower always trails the leader, and no number of entries is a safe
// allowance, because entries can be large or slow to apply. The goal is therefore the end of the
// leader's log at a recent survey. It includes every write that preceded the first survey. The
// commit index would not, because a new leader does not know it yet.
type Progress struct {
	term  raft.Term
	goals []goal // oldest first
}

// goal is the end of the log at the time of a survey.
type goal struct {
	at    time.Time
	index raft.Index
}

// Goal records a survey that was taken at now, and returns the index that its members must have
// reached, or 0 if the leader has not reported its log.
func (p *Progress) Goal(s *Survey, now time.Time) raft.Index {
	end, delay := s.leaderLastIndex(), maxDelay
	if end == 0 {
		return 0
	}
	for i := range s.Servers {
		r := &s.Servers[i]
		end = max(end, r.CommitIndex)
		delay = max(delay, time.Duration(r.ElectionTimeoutMillis)*time.Millisecond)
	}
	if s.Term != p.term { // a new leader may have truncated the log
		p.term, p.goals = s.Term, nil
	}
	p.goals = append(p.goals, goal{now, end})
	// The previous goal is always kept, because a survey may take longer than the delay.
	for len(p.goals) > 2 && now.Sub(p.goals[0].at) > delay {
		p.goals = p.goals[1:]
	}
	return p.goals[0].index
}

// Missing returns how many entries up to goal a member has yet to persist or apply, as far as the
// survey shows.
func (s *Survey) Missing(r *Server, goal raft.Index) uint64 {
	var missing raft.Index
	if r.Role != "" && r.AppliedIndex < goal {
		missing = goal - r.AppliedIndex
	}
	if r.Unconfirmed != nil {
		lag, afterGoal := raft.Index(*r.Unconfirmed), max(s.leaderLastIndex(), goal)-goal
		missing = max(missing, lag-min(lag, afterGoal))
	}
	return uint64(missing)
}

// leaderLastIndex returns the end of the leader's log, or 0 if the leader was not reached.
func (s *Survey) leaderLastIndex() raft.Index {
	for i := range s.Servers {
		if r := &s.Servers[i]; r.ID == s.Leader {
			return r.lastIndex
		}
	}
	return 0
}
