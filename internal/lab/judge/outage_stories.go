package judge

// This file builds the explanations of liveness violations during an outage.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
)

// duringOutage completes a title with the servers that are unreachable.
func (j *Judge) duringOutage(title string) string {
	verb := "is"
	if len(j.outage.unreachable) > 1 {
		verb = "are"
	}
	return textf("%s while %s %s unreachable", title, Names(j.outage.unreachable), verb)
}

func (j *Judge) outageStep() step {
	var ids []raft.NodeID
	for _, s := range j.reachableServers() {
		ids = append(ids, s.id)
	}
	return stepAt(j.outage.since, 0, "From here on, %s run and can reach each other. They are a "+
		"majority.", Names(ids))
}

// blockedSteps returns a step for the first call of a kind that s sent, and that was blocked at the
// given time because its receiver is unreachable. It returns nil if there was no such call.
func (j *Judge) blockedSteps(s *server, kind dialect.Kind, at raft.Time) []step {
	for _, c := range j.blocked {
		if c.From == s.id && c.Kind == kind && !j.reachable(c.To) && c.until > at &&
			c.SentAt <= at {
			return []step{j.blockedStep(c)}
		}
	}
	return nil
}

func (j *Judge) blockedStep(c blockedCall) step {
	s := stepAt(c.SentAt, c.From, "%v sends %s to %v. The message is lost, and "+
		"the call returns false only after %s, as it can in the course's tests.", c.From,
		j.describe(c.Message), c.To, seconds(c.until-c.SentAt))
	s.To = uint32(c.To)
	return s
}

// sequentialCalls finds a blocked call of one of the given kinds, during which its sender sent no
// such request of that term to any reachable server.
func (j *Judge) sequentialCalls(kinds ...dialect.Kind) []Omission {
	requests := j.requestsSince(j.outage.since, kinds...)
	for _, c := range j.blocked {
		if !j.reachable(c.From) || j.reachable(c.To) || c.SentAt < j.outage.since ||
			j.now-c.SentAt < j.Timeout || !slices.Contains(kinds, c.Kind) {
			continue
		}
		isConcurrent := func(d *Delivery) bool {
			return d.From == c.From && d.Term == c.Term && c.SentAt <= d.SentAt &&
				d.SentAt < c.until
		}
		if !slices.ContainsFunc(requests, isConcurrent) {
			return []Omission{{Action: SendDuringCall, Step: j.blockedStep(c)}}
		}
	}
	return nil
}

// unusedMajority returns the first vote since the given time that completed a candidate's majority,
// or nil. It also returns the number of elections in which a candidate received a majority. It
// ignores the votes for which counts returns false.
func (j *Judge) unusedMajority(since raft.Time, counts func(*Delivery) bool) (first *Delivery,
	elections int) {
	for _, s := range j.reachableServers() {
		voters := map[raft.Term][]raft.NodeID{}
		for _, d := range s.replies {
			r := d.Request
			if r == nil || r.Kind != dialect.Vote || !r.Accepted() || r.SentAt < since ||
				slices.Contains(voters[r.Term], d.From) || !counts(d) {
				continue
			}
			voters[r.Term] = append(voters[r.Term],
				d.From)
			if len(voters[r.Term])+1 != j.majority() {
				continue
			}
			elections++
			if first == nil || d.At < first.At {
				first = d
			}
		}
	}
	return first, elections
}

func (j *Judge) majorityVoteStep(d *Delivery) step {
	return j.arrival(d, "%v gets %v's vote in term %d. With its own vote it has a "+
		"majority, but it does not act as leader.", d.To, d.From, d.Request.Term)
}

func (j *Judge) majorityAckStep(d *Delivery, w offer) step {
	return j.arrival(d, "%v gets %v's acknowledgement. A majority now "+
		"has the entry with %d, but the write is not completed.", d.To, d.From, w.value)
}

func (j *Judge) reportNoLeaderInOutage() {
	o, title := &j.outage, j.duringOutage("No leader is elected")
	story := []step{j.outageStep()}
	end := j.at(0, "After %s there is still no leader.", seconds(j.now-o.since))

	if d, elections := j.unusedMajority(o.since, func(*Delivery) bool { return true }); d != nil {
		if elections > 1 {
			end.Text += textf(" In %d elections, a candidate has received a majority.", elections)
		}
		j.violation(&majorityElects, d.To, title, append(append(story,
			j.blockedSteps(j.servers[d.To], dialect.Vote, d.At)...),
			wrong(j.majorityVoteStep(d)), end)...)
		return
	}

	for _, s := range j.reachableServers() {
		if k := slices.IndexFunc(j.blocked, func(c blockedCall) bool {
			return c.From == s.id && c.SentAt >= o.since
		}); k >= 0 {
			story = append(story, j.blockedSteps(s, j.blocked[k].Kind, j.blocked[k].SentAt)...)
		}

		all := receivedSince(s, o.since, dialect.Vote, dialect.PreVote)
		yes, no, silent, unread := tally(all)
		text := textf("%v gets %s: it grants %d, refuses %d and leaves %d unanswered.%s", s.id,
			humanize.Count(len(all), "vote request"), yes, no, silent, unread)
		if len(all) == 0 {
			text = textf("%v gets no vote request.", s.id)
		}
		story = append(story, j.at(s.id, "%s", text))
	}

	end.Text += j.silenceText(o.since)
	story = j.withRepetition(story, dialect.Vote, dialect.PreVote)
	j.stall(&majorityElects, 0, title, append(story, end)...)
}

// withRepetition adds the exchange of the given kinds that repeats within the majority, if there is
// one. It is not marked if the story has a likelier cause: a marked step, or a blocked call.
func (j *Judge) withRepetition(story []step, kinds ...dialect.Kind) []step {
	same := repetition(withoutRoutine(j.requestsSince(j.outage.since, kinds...)))
	if same == nil {
		return story
	}
	steps := j.repetitionSteps(same)
	if len(j.blocked) > 0 || slices.ContainsFunc(story, func(s step) bool { return s.Wrong }) {
		steps = steps[:1]
		steps[0].Wrong = false
	}
	return append(story, steps...)
}

func (j *Judge) reportNoCommitInOutage(w offer) {
	leader := j.servers[w.server]
	story := []step{j.outageStep(), stepAt(w.at, w.server,
		"%v, the leader of term %d, takes the write %d.", w.server, w.term, w.value)}
	story = append(story, j.blockedSteps(leader, dialect.Append, w.at+j.Timeout)...)
	if d := j.majorityAck(leader, w); d != nil {
		story = append(story, wrong(j.majorityAckStep(d, w)))
	} else {
		for _, s := range j.reachableServers() {
			if s != leader {
				story = append(story, j.offerStep(s, w))
			}
		}
	}
	if _, term := j.MajorityLeader(); term > w.term {
		story = append(story, j.at(0, "The term rises from %d to %d, and the leaders take %s.",
			w.term, term, humanize.Count(len(j.outage.values), "write")))
	}
	what := "no client has been told that its write is done"
	if j.Applies {
		what = "no server has applied a new write"
	}
	story = j.withRepetition(story, dialect.Append, dialect.Snapshot)
	j.stall(&majorityCommits, w.server, j.duringOutage("A write is not committed"),
		append(story, j.at(w.server, "After %s, %s.", seconds(j.now-w.at), what))...)
}

// majorityAck returns the reply from which a leader could tell, while it was still in the same
// term, that a majority has the write w. It returns nil if there is none.
func (j *Judge) majorityAck(leader *server, w offer) *Delivery {
	holders := []raft.NodeID{leader.id}
	for _, d := range leader.replies {
		r := d.Request
		if r == nil || r.Term != w.term || !r.delivers(w.value) ||
			slices.Contains(holders, d.From) {
			continue
		}
		holders = append(holders, d.From)
		if len(holders) < j.majority() {
			continue
		}
		deposed := func(o *Delivery) bool { return o.At <= d.At && o.Term > w.term }
		if slices.ContainsFunc(leader.requests, deposed) ||
			slices.ContainsFunc(leader.replies, deposed) {
			return nil
		}
		return d
	}
	return nil
}

// offerStep says what a follower received after its leader had accepted the write w.
func (j *Judge) offerStep(s *server, w offer) step {
	all := slices.DeleteFunc(receivedSince(s, w.at, dialect.Append, dialect.Snapshot),
		func(d *Delivery) bool { return d.From != w.server || d.Term != w.term })
	if k := slices.IndexFunc(all, func(d *Delivery) bool { return d.delivers(w.value) }); k >= 0 {
		return j.arrival(all[k], "%v accepts the entry with %d.", s.id, w.value)
	}
	if len(all) == 0 {
		return j.at(s.id, "%v gets no further append of term %d from %v.", s.id, w.term, w.server)
	}
	return j.at(s.id, "%v gets %s of term %d from %v. The last is %s.", s.id,
		humanize.Count(len(all), "further request"), w.term, w.server,
		j.describe(all[len(all)-1].Message))
}

// delivers reports whether d is an accepted append that carries a client's value.
func (d *Delivery) delivers(value int64) bool {
	return d.Accepted() &&
		slices.ContainsFunc(d.Entries, func(e dialect.Entry) bool { return e.Value == value })
}
