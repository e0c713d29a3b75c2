package judge

import (
	"maps"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
)

// This file builds the explanations of liveness violations.

func (j *Judge) healthyStep() step {
	if j.progress.since == 0 {
		return stepAt(0, 0, "All servers start. No message is lost or delayed.")
	}
	return stepAt(j.progress.since, 0, "From here on, all servers run and no message is lost or "+
		"delayed.")
}

// exchanges returns the requests of the given kinds that s has received since the last fault.
func (j *Judge) exchanges(s *server, kinds ...dialect.Kind) []*Delivery {
	return receivedSince(s, j.progress.since, kinds...)
}

// receivedSince returns the requests of the given kinds that s has received since the given time.
func receivedSince(s *server, since raft.Time, kinds ...dialect.Kind) []*Delivery {
	return slices.DeleteFunc(slices.Clone(s.requests), func(d *Delivery) bool {
		return d.At < since || !slices.Contains(kinds, d.Kind)
	})
}

// tally counts the requests that were accepted, refused and not answered. The result unread is a
// sentence about the replies that the lab could not read, or "" if there are none.
func tally(requests []*Delivery) (yes, no, silent int, unread string) {
	for _, d := range requests {
		switch {
		case !d.answered:
			silent++
		case d.answer == dialect.No:
			no++
		case d.answer == dialect.Yes:
			yes++
		}
	}
	if rest := len(requests) - yes - no - silent; rest > 0 {
		unread = textf(" The lab could not read the answer to %s.", humanize.Count(rest, "request"))
	}
	return yes, no, silent, unread
}

// stall reports a liveness violation. If no step of the story shows a wrong decision, its last step
// is marked, which states the lack of progress.
func (j *Judge) stall(rule *Rule, id raft.NodeID, title string, story ...step) {
	if !slices.ContainsFunc(story, func(s step) bool { return s.Wrong }) {
		story[len(story)-1].Wrong = true
	}
	j.violation(rule, id, title, story...)
}

func (j *Judge) reportNoLeader() {
	p := &j.progress
	story := []step{j.healthyStep()}
	waited := seconds(j.now - p.since)
	requests := j.requestsSince(p.since, dialect.Vote, dialect.PreVote)
	switch {
	case p.leaders >= 2:
		j.stall(&termsSettle, 0, "The elections never end", slices.Concat(story, j.deposingSteps(),
			[]step{j.at(0, "%s are elected one after the other, and the term rises from %d to %d. "+
				"Together they send %s. After %s, none has stayed in office for %s.",
				humanize.Count(p.leaders, "leader"), p.firstTerm, p.term,
				humanize.Count(len(j.requestsSince(p.since, dialect.Append)), "append"), waited,
				seconds(3*j.Timeout))})...)
		return
	case len(p.candidates) == 0 && j.outdatedLeader() == nil:
		j.stall(&leaderElected, 0, "No server starts an election", append(story,
			j.at(0, "After %s there is no leader, and no server has asked for votes.%s", waited,
				j.silenceText(p.since)))...)
		return
	}

	yes, no, silent, unread := tally(requests)
	title, sentence := j.noLeaderTexts(waited)
	end := j.at(0, "Of %s, %d were granted, %d refused and %d not answered.%s",
		humanize.Count(len(requests), "vote request"), yes, no, silent, unread)
	end.Text = sentence + " " + end.Text + j.silenceText(p.since)
	if same := repetition(requests); same != nil {
		story = append(story, j.repetitionSteps(same)...)
	}
	j.stall(&leaderElected, 0, title, append(story, end)...)
}

// firstDeposal returns the first leadership since the last fault that an election ended, the server
// that started this election, and the leader's term. It returns nil if there is none.
func (j *Judge) firstDeposal() (l *leadership, rival *server, term raft.Term) {
	p := &j.progress
	for _, term := range slices.Sorted(maps.Keys(j.leaders)) {
		l = j.leaders[term]
		if l.since < p.since {
			continue
		}
		for _, s := range j.servers[1:] {
			v := s.votes[term+1]
			if v.candidate == s.id && v.at >= l.since &&
				(rival == nil || v.at < rival.votes[term+1].at) {
				rival = s
			}
		}
		// A server may time out while the leader's first heartbeat is still on its way.
		if rival != nil && rival.votes[term+1].at > l.since+maxLatency {
			return l, rival, term
		}
		rival = nil
	}
	return nil, nil, 0
}

// lastAppend returns the last append of a leader's term that s received up to a time, or nil.
func (s *server) lastAppend(l *leadership, term raft.Term, until raft.Time) *Delivery {
	return s.latest(requiredPrefix{at: l.since}, func(d *Delivery) bool {
		return d.Kind == dialect.Append && d.Term == term && d.At <= until
	})
}

// deposingSteps returns the first round of endless elections: a leader is elected, and a server
// starts the next election all the same.
func (j *Judge) deposingSteps() []step {
	l, s, term := j.firstDeposal()
	if l == nil {
		return nil
	}
	at := s.votes[term+1].at
	next := stepAt(at, s.id, "%v starts the election for term %d.", s.id, term+1)
	if d := s.lastAppend(l, term, at); d != nil {
		next.Text += textf(" It last heard from the leader %d ms ago.", (at-d.At)/raft.Millisecond)
	} else if s.id != l.id {
		next.Text += " It has had no append from the leader."
	}
	return append(j.leaderSteps(term), wrong(next))
}

func (j *Judge) reportNoCommit() {
	p := &j.progress
	w := p.first
	story := []step{j.healthyStep(), stepAt(w.at, w.server, "%v takes the write %d.", w.server,
		w.value)}
	what := "no client has been told that its write is done"
	if j.Applies {
		what = "no server has applied it"
	}
	end := j.at(p.leader, "After %s, %s.", seconds(j.now-w.at), what)
	if p.leaders > 1 {
		end.Text += textf(" The leader has changed %s.", humanize.Count(p.leaders-1, "time"))
	}
	followers := slices.DeleteFunc(slices.Clone(j.servers[1:]), func(s *server) bool {
		return s.id == p.leader || p.leader == 0
	})
	j.stall(&entriesCommit, p.leader, "A write is never committed",
		slices.Concat(story, j.replicationSteps(followers, w.value), []step{end})...)
}

func (j *Judge) reportStraggler(s *server) {
	p := &j.progress
	c := p.commit
	title, last := textf("%v never gets a committed entry", s.id), textf("%v still lacks it", s.id)
	if j.Applies {
		title = textf("%v never applies a committed entry", s.id)
		last = textf("%v has applied only up to entry %d", s.id, s.service.index)
		if s.service.index == 0 {
			last = textf("%v has applied no entry", s.id)
		}
	}
	committed := stepAt(c.at, c.server, "The write %d is committed.", c.value)
	if p.leader != 0 {
		committed.Text += textf(" %v leads term %d.", p.leader, p.term)
	}
	story := []step{j.healthyStep(), committed}
	if s.id != p.leader {
		story = append(story, j.replicationSteps([]*server{s}, c.value)...)
	}
	j.stall(&logsConverge, s.id, title,
		append(story, j.at(s.id, "After %s, %s.", seconds(j.now-c.at), last))...)
}

// replicationSteps summarises what happened between a leader and its followers, which should have
// received a client's value. It names the exchange that repeats, preferably with a follower that
// has not accepted the value.
func (j *Judge) replicationSteps(followers []*server, value int64) (story []step) {
	var accepted, unreached []raft.NodeID
	var withValue, withoutValue []*Delivery
	for _, s := range followers {
		all := j.exchanges(s, dialect.Append, dialect.Snapshot)
		switch {
		case len(all) == 0:
			unreached = append(unreached, s.id)
		case slices.ContainsFunc(all, func(d *Delivery) bool {
			return d.delivers(value)
		}):
			accepted, withValue = append(accepted, s.id), append(withValue, all...)
		default:
			withoutValue = append(withoutValue, all...)
		}
	}

	var sentences []string
	if same := stuckExchange(withoutValue); same != nil {
		story = j.repetitionSteps(same)
	} else if n := len(withoutValue); n > 0 {
		yes, no, silent, unread := tally(withoutValue)
		last := withoutValue[n-1]
		sentences = append(sentences, textf("Of %s to followers without the entry, %d were "+
			"accepted, %d rejected and %d not answered.%s The last to %v is %s.",
			humanize.Count(n, "request"), yes, no, silent, unread, last.To,
			j.describe(last.Message)))
	} else if same := stuckExchange(withValue); same != nil {
		story = j.repetitionSteps(same)
	}

	if len(accepted) > 0 {
		sentences = append(sentences, textf("The entry with %d has been accepted by %s.%s", value,
			Names(accepted), commitText(withValue[len(withValue)-1])))
	}
	if len(unreached) > 0 {
		sentences = append(sentences, textf("No append at all has reached %s.", Names(unreached)))
	}

	if len(sentences) > 0 {
		story = append(story, j.at(0, "%s", strings.Join(sentences, " ")))
	}
	return story
}

func commitText(d *Delivery) string {
	if d.Commit == 0 {
		return ""
	}
	return textf(" The leader's last message says that entries up to %d are committed.", d.Commit)
}
