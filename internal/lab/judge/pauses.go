package judge

// This file weakens the inferences that do not hold for a server whose threads the lab pauses. A
// paused thread can build one message from values that it read at different times. That is not a
// violation by itself, so the judge draws fewer conclusions from such a message.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// PauseEffect is how long after the end of a pause the judge assumes that a server's messages may
// come from the thread that was paused.
const PauseEffect = 20 * raft.Millisecond

// pauses holds what the judge knows about the paused threads of one server.
type pauses struct {
	ever      bool // a thread has been paused in this run
	active    int
	resumedAt raft.Time
	// doubtful maps a term to the time of a vote request that does not prove a candidacy.
	doubtful map[raft.Term]raft.Time
}

// ThreadPaused records that the lab has paused a thread of a server.
func (j *Judge) ThreadPaused(id raft.NodeID) {
	p := &j.servers[id].pauses
	p.ever, p.active = true, p.active+1
}

// ThreadResumed records that a pause has ended.
func (j *Judge) ThreadResumed(id raft.NodeID) {
	p := &j.servers[id].pauses
	p.active, p.resumedAt = p.active-1, j.now
}

// resumedAfter reports whether a paused thread of s has continued after the given time.
func (s *server) resumedAfter(at raft.Time) bool { return s.pauses.resumedAt > max(at, s.bootedAt) }

// decidedAt returns when the receiver finished handling a request, as far as the judge knows.
func (d *Delivery) decidedAt() raft.Time { return max(d.At, d.resumedAt) }

// mayBeStale reports whether a message that s sends now may contain values from before a pause.
func (j *Judge) mayBeStale(s *server) bool {
	return s.pauses.active > 0 || s.resumedAfter(j.now-PauseEffect)
}

// doubtCampaign reports whether the vote request m may come from a server that is not a candidate
// in its term, and if so records that. A thread that was started for an earlier election may read
// the term after the server has adopted it from another server. The request is harmless as long as
// the server does not count a vote for itself.
func (j *Judge) doubtCampaign(s *server, m *Message) bool {
	hasTerm := func(d *Delivery) bool { return d.Term >= m.Term }
	if !j.mayBeStale(s) ||
		(!slices.ContainsFunc(s.requests, hasTerm) && !slices.ContainsFunc(s.replies, hasTerm)) {
		return false
	}
	if s.pauses.doubtful == nil {
		s.pauses.doubtful = map[raft.Term]raft.Time{}
	}
	s.pauses.doubtful[m.Term] = j.now
	return true
}

// confirmCampaign is called when s first acts as the leader of term. That shows that a doubtful
// vote request was a candidacy after all.
func (j *Judge) confirmCampaign(s *server, term raft.Term, how string) {
	at, doubted := s.pauses.doubtful[term]
	if !doubted {
		return
	}
	if v, voted := j.bindingVote(s, term); !voted {
		s.votes[term] = vote{candidate: s.id, at: at}
	} else if v.candidate != s.id && len(j.voters(s, term)) <= j.majority() {
		j.reportDoubleVote(s, term, v, j.at(s.id,
			"%v counts a vote for itself in term %d, and acts as its leader: it %s.",
			s.id, term, how))
	}
}

// mayHaveLedUnseen reports whether s may have been the leader of term, and created entries in it,
// while the threads that would have shown this were paused.
func (j *Judge) mayHaveLedUnseen(s *server, term raft.Term) bool {
	return s.pauses.ever && j.leaders[term] == nil &&
		(!j.Dialect.Votes || len(j.voters(s, term)) >= j.majority())
}

// lastUnseenLeadership returns the highest term for which mayHaveLedUnseen holds, or 0.
func (j *Judge) lastUnseenLeadership(s *server) (last raft.Term) {
	if !s.pauses.ever {
		return 0
	}
	for _, voter := range j.servers[1:] {
		for _, d := range voter.requests {
			if d.Kind == dialect.Vote && d.From == s.id && d.Term > last &&
				j.mayHaveLedUnseen(s, d.Term) {
				last = d.Term
			}
		}
	}
	return last
}
