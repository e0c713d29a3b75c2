package judge

// This file finds the wrong decision behind a second vote, and behind a leader without a majority.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
)

// reportDoubleVote reports that s, after its vote first, votes again in the step second.
func (j *Judge) reportDoubleVote(s *server, term raft.Term, first vote, second step) {
	voted := stepAt(first.at, s.id, "%v becomes a candidate in term %d, and so votes for itself.",
		s.id, term)
	if first.request != nil {
		voted = j.arrival(first.request, "%v votes for %v in term %d.", s.id, first.candidate, term)
	}

	if first.at < s.bootedAt {
		j.violation(&voteSaved, s.id,
			textf("%v forgot its vote in a restart, and voted again", s.id),
			slices.Concat(j.knownTermSteps(s, first), j.forgotten(s, voted, first.at, "its vote"),
				[]step{second})...)
		return
	}
	if j.Strict && first.request == nil {
		j.violation(&ownVote, s.id, textf("%v voted for a rival in its own election", s.id), voted,
			wrong(second))
		return
	}

	title := textf("%v voted for two candidates in term %d", s.id, term)
	k := slices.IndexFunc(s.requests, func(d *Delivery) bool {
		return d.Kind == dialect.Append && d.Term == term && d.At >= first.at &&
			int64(d.At) < second.At
	})
	if k < 0 || s.resumedAfter(first.at) {
		j.violation(&oneVote, s.id, title, voted, wrong(second))
		return
	}

	d := s.requests[k]
	heard := j.arrival(d, "%v gets %s from %v, the leader of term %d.", s.id, j.describe(d.Message),
		d.From, term)
	if j.refusesSecondVotes() {
		heard.Text += " After that, it acts as if it had not voted."
		heard = inferred(heard)
	} else {
		second = wrong(second)
	}
	j.violation(&voteKept, s.id, title, voted, heard, second)
}

// knownTermSteps returns a step for the message from which s learned the term of its vote v before
// the vote request arrived. It returns nil if the vote request itself raised the term.
func (j *Judge) knownTermSteps(s *server, v vote) []step {
	var first *Delivery
	for _, d := range slices.Concat(s.replies, s.requests) {
		r := v.request
		showedTermEarlier := r != nil && d.Term == r.Term && d.At < r.At &&
			d.Kind != dialect.PreVote
		if showedTermEarlier && (first == nil || d.At < first.At) {
			first = d
		}
	}
	if first == nil {
		return nil
	}
	return []step{j.arrival(first, "%v learns of term %d from a message of %v, before it votes.",
		s.id, first.Term, first.From)}
}

// refusesSecondVotes reports whether some server has refused a candidate of a term in which it had
// voted for another. The program then has that check, so a second vote means that it lost the
// first.
func (j *Judge) refusesSecondVotes() bool {
	return slices.ContainsFunc(j.servers[1:], func(s *server) bool {
		return slices.ContainsFunc(s.requests, func(d *Delivery) bool {
			v, voted := s.votes[d.Term]
			return d.Kind == dialect.Vote && d.answer == dialect.No && d.floor.term == d.Term &&
				voted && v.candidate != d.From && v.at <= d.At
		})
	})
}

// reportNoMajority reports that s acts as the leader of term, in the step leads, although only
// voters can have voted for it.
func (j *Judge) reportNoMajority(s *server, term raft.Term, voters []raft.NodeID, leads step) {
	own, campaigned := s.votes[term]
	campaigned = campaigned && own.candidate == s.id
	raised := s.firstOfTerm(term)
	since := own.at
	if !campaigned && raised != nil {
		since = raised.At
	}

	counted := j.miscountedVote(s, term, since)
	led := j.latestLeadership(s)
	if s.resumedAfter(since) {
		// The thread that was paused is a likelier cause than any message.
		counted, led = nil, 0
	}

	if _, asked := s.pauses.doubtful[term]; !campaigned && !asked {
		leads.Text += " It has never asked for votes in that term."
	}

	var story []step
	l := j.leaders[led]
	ledEarlierSinceBoot := l != nil && l.since >= s.bootedAt && led < term
	if ledEarlierSinceBoot && (counted == nil || counted.At < j.now) {
		// No reply has just made s a leader, so it may still be acting on its earlier leadership.
		if !campaigned && raised != nil && led == s.latestCampaign() {
			j.reportDeposed(s, led, raised, leads)
			return
		}
		story = j.leaderSteps(led)
		if counted != nil && !isVote(counted, counted.Request.Term) {
			counted = nil
		}
	}

	if campaigned {
		story = append(story, stepAt(own.at, s.id, "%v asks for votes in term %d.", s.id, term))
		leads.Text += textf(" It has %s of the %d that it needs.",
			humanize.Count(len(voters), "vote"), j.majority())
	} else if raised != nil {
		story = append(story, j.termStep(raised))
	}

	rule := elected
	if counted == nil {
		rule.Exhibit, leads = "", wrong(leads)
	} else {
		if counted.Request.Term != term {
			story = append(story, j.origin(counted))
		}
		if isVote(counted, term) {
			rule.Exhibit = "no-majority"
		}
		story = append(story, j.trigger(j.voteReplyStep(counted, term)))
	}

	j.violation(&rule, s.id, textf("%v led term %d without a majority", s.id, term),
		append(story, leads)...)
}

// reportDeposed reports that s, the leader of the term led, did not stop leading when the message
// raised brought it a higher term.
func (j *Judge) reportDeposed(s *server, led raft.Term, raised *Delivery, leads step) {
	adopts := j.termStep(raised)
	adopts.Text += " It takes over that term, but still acts as a leader."
	j.violation(&stepsDown, s.id, textf("%v went on leading after it was deposed", s.id),
		append(j.leaderSteps(led, raised.Term), inferred(adopts), leads)...)
}

// termStep returns the step in which a server learns of a term from the message d.
func (j *Judge) termStep(d *Delivery) step {
	if d.Reply {
		return j.arrival(d, "%v gets a reply with term %d from %v.", d.To, d.Term, d.From)
	}
	return j.Arrival(d)
}

// firstOfTerm returns the first message with the given term that s has received since its last
// start, or nil. Pre-votes are ignored, because their term is one that nobody has reached yet.
func (s *server) firstOfTerm(term raft.Term) (first *Delivery) {
	for _, d := range slices.Concat(s.requests, s.replies) {
		if d.Term != term || d.At < s.bootedAt || d.Kind == dialect.Other {
			continue
		}
		// A reply that refuses a pre-vote does count, because a refusal normally carries the
		// voter's current term.
		if d.Kind == dialect.PreVote && d.Answer != dialect.No {
			continue
		}
		if first == nil || d.At < first.At {
			first = d
		}
	}
	return first
}

// latestCampaign returns the last term in which s voted for itself, or 0.
func (s *server) latestCampaign() (latest raft.Term) {
	for term, v := range s.votes {
		if v.candidate == s.id {
			latest = max(latest, term)
		}
	}
	return latest
}

// isVote reports whether the reply d grants a vote in term.
func isVote(d *Delivery, term raft.Term) bool {
	return d.Request.Kind == dialect.Vote && d.Request.Term == term && d.Request.Accepted()
}

// miscountedVote returns the reply, among those since the given time, that best explains why s
// takes itself for the leader of term. In order of preference, that is a reply that has just
// arrived and is no vote, a vote for an earlier term, or the last reply. It returns nil if there is
// no reply.
func (j *Judge) miscountedVote(s *server, term raft.Term, since raft.Time) (last *Delivery) {
	for _, d := range slices.Backward(s.replies) {
		if d.At < since {
			break
		}
		r := d.Request
		if r == nil || (r.Kind != dialect.Vote && r.Kind != dialect.PreVote) {
			continue
		}
		if (d.At == j.now && !isVote(d, term)) || (r.Term < term && isVote(d, r.Term)) {
			return d
		}
		if last == nil {
			last = d
		}
	}
	return last
}

// voteReplyStep returns the step in which a server, which then leads term, gets the reply d.
func (j *Judge) voteReplyStep(d *Delivery, term raft.Term) step {
	r, what := d.Request, "vote"
	switch {
	case r.answer == dialect.No:
		what = "refusal"
	case r.Kind == dialect.PreVote:
		what = "pre-vote"
	case !r.Accepted():
		what = "reply"
	}
	s := j.arrival(d, "%v gets %v's %s for term %d.", d.To, d.From, what, r.Term)
	if r.Term < term && d.floor.term == term {
		s.Text += textf(" By now it is in term %d.", term)
	}
	return s
}

// reportIncomplete reports that s leads term, in the step leads, without the committed entry e. The
// wrong decision is the vote of a server that had the entry, if one is known.
func (j *Judge) reportIncomplete(s *server, term raft.Term, e dialect.Mark, leads step) {
	title := textf("%v became leader without a committed entry", s.id)
	lacks := j.at(0, "%s is committed, and has never reached %v.", capitalize(j.entry(e)), s.id)
	for _, voter := range j.servers[1:] {
		if v := voter.votes[term]; v.candidate == s.id && v.request != nil &&
			j.History.Contains(v.request.required.last, e) {
			j.violation(&completeLeader, voter.id, title, j.prefixStep(voter, v.request.required),
				wrong(j.arrival(v.request, "%v votes for %v in term %d.", voter.id, s.id, term)),
				lacks, leads)
			return
		}
	}
	j.violation(&completeLeader, s.id, title, append(j.leaderSteps(e.Term), lacks, wrong(leads))...)
}
