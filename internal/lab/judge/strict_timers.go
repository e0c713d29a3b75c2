package judge

// This file checks that an election timer fires neither too early nor too late (Config.Strict).

import (
	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// The strict rules of election timers.
var (
	timerWaits = liveness("timeoutsLawful", "5.2",
		"A follower starts no election as long as the leader's messages keep arriving.")
	timerYields = liveness("timeoutsLawful", "5.2",
		"A server that grants a vote restarts its election timer.")
	timerRepeats = liveness("timeoutsLawful", "5.2",
		"A candidate starts a new election if its election timeout passes without a winner.")
	timerResumes = liveness("timeoutsLawful", "5.2",
		"A leader that steps down is a follower again, and starts an election if it hears from "+
			"no leader.")
	timerFires = liveness("timeoutsLawful", "5.2",
		"A follower that hears from no leader starts an election.")
)

// Stopped records whether a server is down or paused.
func (j *Judge) Stopped(id raft.NodeID, stopped bool) {
	if s := j.servers[id]; s.stopped != stopped {
		s.stopped, s.excusedAt = stopped, j.now
	}
}

// showsTimeout reports whether the request m shows that the election timer of s has just fired. The
// handler that sends m must have raised the term, which it reports afterwards. An election that
// follows a pre-vote is started by the replies, and not by the timer.
func (s *server) showsTimeout(m *Message) bool {
	n := len(s.voteRequests)
	if m.Kind != dialect.Vote || m.Term <= s.reported.term {
		return false
	}
	if n == 0 {
		return true
	}
	return s.voteRequests[n-1].Kind == dialect.Vote && s.voteRequests[n-1].Term != m.Term
}

// checkEarlyTimeout is called when s starts an election, or leads, in the given term. That is too
// early if the leader of the term before is in office, and its last append has only just arrived
// over a network without faults.
func (j *Judge) checkEarlyTimeout(s *server, term raft.Term) {
	l := j.leaders[term-1]
	if !j.Strict || l == nil || j.progress.faulty || !j.servers[l.id].reported.leads {
		return
	}
	d := s.latest(requiredPrefix{at: j.now - j.Timeout/2}, func(d *Delivery) bool {
		return d.Kind == dialect.Append && d.Term == term-1 && d.At < j.now
	})
	if d == nil || d.SentAt <= j.progress.since || d.At <= s.forcedAt {
		return
	}
	j.violation(&timerWaits, s.id,
		textf("%v timed out although it had just heard from the leader", s.id),
		append(j.leaderSteps(term-1), inferred(j.Arrival(d)),
			j.at(s.id, "Only %d ms later, the election timeout of %v expires. It starts term %d.",
				(j.now-d.At)/raft.Millisecond, s.id, term))...)
}

// checkTimeoutAfterVote is called when s asks for votes in the given term. That is too early if s
// has only just granted a vote, and nothing has happened to it since. The limit is about one round
// trip, because no election timeout can be that short.
func (j *Judge) checkTimeoutAfterVote(s *server, term raft.Term) {
	const limit = 10 * raft.Millisecond
	if !j.Strict || j.KeepsTimer || len(s.requests) == 0 || s.arrivedAt(j.now) != nil {
		return
	}
	d := s.requests[len(s.requests)-1]
	if s.votes[d.Term].request != d || term <= d.Term || j.now-d.At > limit ||
		d.At <= max(s.forcedAt, s.bootedAt) {
		return
	}
	j.violation(&timerYields, s.id, textf("%v timed out although it had just voted", s.id),
		inferred(j.arrival(d, "%v votes for %v in term %d.", s.id, d.From, d.Term)),
		j.at(s.id, "Only %d ms later, the election timeout of %v expires. It starts term %d.",
			(j.now-d.At+raft.Millisecond-1)/raft.Millisecond, s.id, term))
}

// checkSilence reports a server that does not lead, and has started no election for longer than the
// liveness timeout, although nothing has happened that may restart its election timer.
func (j *Judge) checkSilence() {
	if !j.Strict || j.finding != nil {
		return
	}
	for _, s := range j.servers[1:] {
		since := max(s.excusedAt, s.requestedAt, s.reported.at)
		if !s.stopped && !s.reported.leads && j.now > since+j.Patience() {
			j.reportSilence(s, since)
			return
		}
	}
}

// reportSilence reports that s has started no election since the given time.
func (j *Judge) reportSilence(s *server, since raft.Time) {
	end := j.at(s.id, "In the next %s, %v hears from no leader, but starts no election.",
		seconds(j.now-since), s.id)
	refused := receivedSince(s, since+1, dialect.Vote, dialect.PreVote)
	if n := len(refused); n > 0 && j.now-refused[n-1].At < j.Timeout {
		first := refused[0]
		end.Text = textf("In %s, %v refuses %d vote requests, including duplicates. It hears from "+
			"no leader, but starts no election.", seconds(j.now-first.At), s.id, n)
		j.violation(&timerRuns, s.id,
			textf("%v starts no election as long as it keeps refusing votes", s.id),
			inferred(j.arrival(first, "%v refuses to vote for %v in term %d, and postpones its "+
				"own election.", s.id, first.From, first.Term)), end)
		return
	}

	rule, title := &timerFires, textf("%v never times out", s.id)
	last := stepAt(since, s.id, "%v starts.", s.id)
	if d := s.latest(requiredPrefix{}, func(d *Delivery) bool { return d.At == since }); d != nil {
		last = j.Arrival(d)
	} else if since > 0 && since == s.reported.at {
		last.Text = textf("%v is in term %d.", s.id, s.reported.term)
	}

	var story []step
	switch since {
	case 0:
	case s.reported.deposedAt:
		rule, title = &timerResumes, textf("%v never times out after it stepped down", s.id)
		story = j.leaderSteps(j.latestLeadership(s))
		last.Text = textf("%v learns of term %d, and steps down.", s.id, s.reported.term)
	case s.requestedAt:
		rule, title = &timerRepeats, textf("%v never starts another election", s.id)
		last.Text = textf("%v asks for votes in term %d, and does not win.", s.id, s.reported.term)
	}

	j.violation(rule, s.id, title, append(story, inferred(last), end)...)
}
