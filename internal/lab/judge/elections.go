package judge

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// vote is a server's vote in one term.
type vote struct {
	candidate raft.NodeID
	at        raft.Time
	request   *Delivery // nil if the server voted for itself
	last      dialect.Mark
	hasLast   bool // last is valid; it was read from the server's own vote request
}

// campaign identifies one election attempt, so that retransmitted vote requests are checked only
// once.
type campaign struct {
	kind dialect.Kind
	term raft.Term
	last dialect.Mark
}

// leadership records the leader of one term.
type leadership struct {
	id    raft.NodeID
	since raft.Time
	last  dialect.Mark // last entry that the leader is known to have
}

// checkCampaign checks a vote request or a pre-vote request.
func (j *Judge) checkCampaign(s *server, m *Message) {
	c := campaign{m.Kind, m.Term, m.Last}
	j.progress.campaigned(m)
	if m.Kind == dialect.Vote {
		s.lastTerm = max(s.lastTerm, m.Term)
	}

	// A candidate sends the same request to each peer. Check only the first copy.
	if s.campaigns[c] {
		return
	}
	s.campaigns[c] = true

	hasLast := m.HasLast && !j.mayBeStale(s)
	if hasLast && j.claimIsFresh(s, m) {
		j.checkSuffix(s, m)
		j.checkClaim(s, m)
	}

	if m.Kind == dialect.PreVote || j.doubtCampaign(s, m) {
		return
	}
	if v, voted := j.bindingVote(s, m.Term); voted && v.candidate != s.id {
		j.reportDoubleVote(s, m.Term, v, j.at(s.id,
			"%v becomes a candidate in term %d, and so votes for itself.", s.id, m.Term))
	} else if !voted {
		s.votes[m.Term] = vote{candidate: s.id, at: j.now, last: m.Last, hasLast: hasLast}
	}
	s.observedTerm.raise(m.Term, j.now, func() string {
		return textf("becomes a candidate in term %d", m.Term)
	})
}

// claimIsFresh reports whether the server certainly created the vote request m after it last
// acknowledged entries. Only such a request has to describe a log that includes the acknowledged
// entries.
func (j *Judge) claimIsFresh(s *server, m *Message) bool {
	if m.Kind == dialect.Vote {
		return s.leaderTerm < m.Term && s.floor().term <= m.Term
	}
	// The term of a pre-vote request does not reveal its age. But a request created before the
	// acknowledgement would already be in s.campaigns, and checkCampaign would have skipped it.
	return j.now > s.required().at
}

// bindingVote returns the vote that s cast in term, and whether s must still honour it. A candidate
// may request votes before it has persisted its vote for itself, so after a restart that vote is
// binding only if the candidate won the election.
func (j *Judge) bindingVote(s *server, term raft.Term) (vote, bool) {
	v, voted := s.votes[term]
	if voted && v.request == nil && v.at < s.bootedAt {
		l := j.leaders[term]
		return v, l != nil && l.id == s.id
	}
	return v, voted
}

// checkGrant checks a vote that a server grants.
func (j *Judge) checkGrant(s *server, d *Delivery) {
	v, voted := j.bindingVote(s, d.Term)
	if voted && (v.candidate == d.From || j.hasWonWithout(s, d.From, d.Term)) {
		return
	}
	if voted {
		j.reportDoubleVote(s, d.Term, v,
			j.arrival(d, "%v also votes for %v in term %d.", s.id, d.From, d.Term))
		return
	}
	s.votes[d.Term] = vote{candidate: d.From, at: j.now, request: d}
	s.durableTerm.raise(d.Term, j.now, func() string {
		return textf("votes for %v in term %d", d.From, d.Term)
	})
	j.checkRestriction(s, d)
}

// hasWonWithout reports whether a candidate already leads term, with a majority that does not need
// the voter. A second vote for that candidate cannot elect anyone. Programs that set votedFor to
// their leader grant it. It is not recorded, so the first vote stays binding.
func (j *Judge) hasWonWithout(voter *server, candidate raft.NodeID, term raft.Term) bool {
	if l := j.leaders[term]; l == nil || l.id != candidate {
		return false
	}
	others := slices.DeleteFunc(j.voters(j.servers[candidate], term), func(id raft.NodeID) bool {
		return id == voter.id
	})
	return len(others) >= j.majority()
}

// checkRestriction checks that the voter's log is not more up to date than the candidate's log (the
// election restriction, section 5.4.1).
func (j *Judge) checkRestriction(s *server, d *Delivery) {
	p := d.required
	p.last = j.History.common(p.last, s.required().last)
	if p.last.Index == 0 ||
		p.term >= d.Term {
		// Only entries that the voter acknowledged before the request's term count. The request may
		// have been delayed, and its sender may since have won the election and sent more entries.
		return
	}

	candidate := j.servers[d.From]
	best := j.bestPossible(candidate)
	switch {
	case d.HasLast && lessUpToDate(d.Last, p.last), !d.HasLast && lessUpToDate(best, p.last):
		if d.HasLast {
			best = d.Last
		}
		f := j.violation(restrictionRule(best, p.last), s.id,
			textf("%v voted for a candidate whose log is behind its own", s.id),
			j.prefixStep(s, p),
			stepAt(d.SentAt, d.From, "%v asks for votes in term %d. Its log %s.", d.From, d.Term,
				endsAt(best)),
			wrong(j.arrival(d, "%v votes for %v.", s.id, d.From)))
		// The voter may have compared the logs wrongly. But it may also have lost the acknowledged
		// entries before it voted, and then have compared the logs correctly.
		f.Ambiguous = true
	case d.HasLast && lessUpToDate(best, p.last):
		j.violation(&honestClaim, d.From,
			textf("%v asked for votes with a log that it does not have", d.From),
			j.prefixStep(s, p),
			wrong(stepAt(d.SentAt, d.From, "%v asks for votes in term %d, and says that its log "+
				"%s. The most up-to-date log that it can have %s.", d.From, d.Term,
				endsAt(d.Last), endsAt(best))),
			j.arrival(d, "%v believes that, and votes for %v.", s.id, d.From))
	}
}

// restrictionRule returns the rule to report for a vote that violates the election restriction. The
// rules differ in the example bug that they cite. It picks the bug that best explains why the voter
// misjudged these two logs.
func restrictionRule(candidate, voter dialect.Mark) *Rule {
	switch {
	case candidate.Term == voter.Term:
		return &restrictionByIndex
	case candidate.Index >= voter.Index:
		return &restrictionByTerm
	}
	return &restriction
}

// reportOldTerm reports a server that accepted a request from an earlier term.
func (j *Judge) reportOldTerm(s *server, d *Delivery) {
	raised := stepAt(d.floor.at, s.id, "%v %s.", s.id, d.floor.how)
	sent := stepAt(d.SentAt, d.From, "%v sends %s to %v.%s", d.From,
		j.describeWithTerm(d.Message), s.id, d.delayNote("message"))
	accepts := j.arrival(d, "The request of term %d arrives, and %v %s it.", d.Term, s.id,
		d.answerVerb())
	if d.floor.at < s.bootedAt {
		j.violation(&termSaved, s.id, textf("%v forgot its term in a restart", s.id),
			append(j.forgotten(s, raised, d.floor.at, "that term"), sent, accepts)...)
		return
	}
	j.violation(&oldTerm, s.id, textf("%v accepted a request from an earlier term", s.id), sent,
		raised, wrong(accepts))
}

// checkLeader checks a server that acts as the leader of term. The argument how is a verb phrase
// for the explanation, such as "sends a heartbeat to S2".
func (j *Judge) checkLeader(s *server, term raft.Term, how string) {
	l := j.leaders[term]
	if l != nil && l.id == s.id {
		j.led(s, term)
		return
	}

	leads := j.at(s.id, "%v acts as the leader of term %d: it %s.", s.id, term, how)
	j.confirmCampaign(s, term, how)
	if j.NeedsNoVotes {
		if len(s.voteRequests) == 0 { // otherwise its requests have shown when it timed out
			j.checkEarlyTimeout(s, term)
		}
	} else if voters := j.voters(s, term); j.Dialect.Votes && len(voters) < j.majority() {
		j.reportNoMajority(s, term, voters, leads)
		return
	}

	if l != nil {
		j.violation(&oneLeader, s.id, textf("%v and %v both led term %d", l.id, s.id, term),
			append(j.leaderSteps(j.latestLeadership(s), term), wrong(leads))...)
		return
	}

	l = &leadership{id: s.id, since: j.now}
	j.leaders[term] = l
	if v := s.votes[term]; v.hasLast && j.mayHave(s, v.last) {
		l.last = v.last
		j.History.elected(term, v.last)
	}
	s.observedTerm.raise(term, j.now, func() string { return textf("leads term %d", term) })
	j.led(s, term)

	if e := j.committed; e.Index > 0 && e.Term < term && !j.mayHave(s, e) &&
		j.committedBefore(e, term) {
		j.reportIncomplete(s, term, e, leads)
	}
}

// voters returns the servers that may have voted for a candidate, itself included.
func (j *Judge) voters(candidate *server, term raft.Term) []raft.NodeID {
	var ids []raft.NodeID
	for _, s := range j.servers[1:] {
		if s == candidate || slices.ContainsFunc(s.requests, func(d *Delivery) bool {
			mayAskForVote := d.Kind == dialect.Vote || d.MayBeVote
			return mayAskForVote && d.From == candidate.id && d.Term == term &&
				d.answer != dialect.No
		}) {
			ids = append(ids, s.id)
		}
	}
	return ids
}
