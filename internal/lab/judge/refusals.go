package judge

// This file finds the refused votes that explain why no leader is elected.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// refusals finds the first vote request that was not granted, although neither the voter's term,
// nor an earlier vote, nor its log, nor a recent leader can be the reason.
func (j *Judge) refusals(since raft.Time) []Omission {
	for _, d := range j.arrivals(since, dialect.Vote, dialect.PreVote) {
		s, reply := j.servers[d.To], j.replyTo(d)
		_, voted := s.votes[d.Term]
		mayHaveGranted := d.answered && d.answer != dialect.No
		if mayHaveGranted || d.At == j.now {
			continue
		}

		hadVoted := voted && s.votes[d.Term].at <= d.At
		hasLaterTerm := d.floor.term > d.Term || (reply != nil && reply.Term > d.Term)
		if hadVoted || hasLaterTerm || j.mayBeAhead(s, d.Last) || j.mayFollowLeader(s, d.At) {
			continue
		}

		o := Omission{Action: GrantVote, Step: j.arrival(d, "%v gets %v's vote request for term "+
			"%d. It has not voted in that term, but does not grant the vote.", d.To, d.From,
			d.Term)}
		if d.Kind == dialect.PreVote {
			o.Step = j.Arrival(d)
		}

		own, isKnown := j.declaredLog(s)
		if isKnown && d.HasLast && own != d.Last {
			o.Step.Text += textf(" According to their vote requests, %v's log %s, and %v's log %s.",
				d.From, endsAt(d.Last), d.To, endsAt(own))
		}

		if d.Kind == dialect.Vote && reply != nil && reply.Term < d.Term {
			return []Omission{{Action: AdoptTerm, Step: o.Step}, o}
		}
		return []Omission{o}
	}
	return nil
}

// declaredLog returns the last entry that s named in its latest vote request. It returns false if
// there is none, or if the log may have changed since.
func (j *Judge) declaredLog(s *server) (dialect.Mark, bool) {
	term := s.latestCampaign()
	v := s.votes[term]
	return v.last, v.hasLast && term > max(s.leaderTerm, j.latestLeadership(s))
}

// mayBeAhead reports whether the log of s may be more up to date than one that ends with last.
func (j *Judge) mayBeAhead(s *server, last dialect.Mark) bool {
	own, isKnown := j.declaredLog(s)
	if isKnown {
		return lessUpToDate(last, own)
	}
	led := j.latestLeadership(s)
	if led > 0 && led >= last.Term {
		return true // a leader may have entries that it has never sent
	}
	for term, index := range s.upperBound {
		if lessUpToDate(last, dialect.Mark{Index: index, Term: term}) {
			return true
		}
	}
	return s.mayAnything
}

// mayFollowLeader reports whether s had heard from a leader shortly before the given time. It may
// then ignore candidates (section 6).
func (j *Judge) mayFollowLeader(s *server, at raft.Time) bool {
	return slices.ContainsFunc(s.requests, func(d *Delivery) bool {
		return d.Kind == dialect.Append && d.At <= at && at-d.At < 2*j.Timeout
	})
}

// repeatedRefusals finds the vote request that is refused most often. The refusal may be correct,
// so it is the last of the possible causes.
func (j *Judge) repeatedRefusals(since raft.Time) []Omission {
	requests := j.requestsSince(since, dialect.Vote, dialect.PreVote)
	same := repetition(slices.DeleteFunc(requests, func(d *Delivery) bool {
		return d.answer != dialect.No
	}))
	if same == nil {
		return nil
	}
	return []Omission{{Action: GrantVote, Step: j.repetitionSteps(same)[0]}}
}
