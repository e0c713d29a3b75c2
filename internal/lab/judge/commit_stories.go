package judge

// This file finds the wrong decision behind an entry that a server treats as committed too early.
// The parameter named "shows" is always the step that revealed the commit, such as an apply.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// reportOldTermCommit reports that s, the leader of term, committed e by counting holders.
func (j *Judge) reportOldTermCommit(s *server, term raft.Term, e dialect.Mark,
	holders []raft.NodeID, shows step) {
	counts := j.at(s.id, "%s have %s, but no entry of term %d is on a majority.", Names(holders),
		j.entry(e), term)
	if d := j.completingReply(s, term, e); d != nil {
		counts = j.trigger(j.arrival(d, "%v's reply tells %v that a majority has %s. But no "+
			"entry of term %d is on a majority.", d.From, s.id, j.entry(e), term))
	} else {
		shows = wrong(shows)
	}
	j.violation(&ownTermCommit, s.id,
		textf("%v committed an entry of an earlier term by counting copies", s.id),
		append(j.leaderSteps(term), j.creation(e), counts, shows)...).Index = e.Index
}

// completingReply returns the reply with which s, the leader of term, had acknowledgements of e
// from a majority, or nil.
func (j *Judge) completingReply(s *server, term raft.Term, e dialect.Mark) *Delivery {
	holders := map[raft.NodeID]bool{s.id: true}
	for _, d := range s.replies {
		if r := d.Request; r != nil && r.Kind == dialect.Append && r.Term == term && r.Accepted() &&
			j.History.Contains(r.End(), e) {
			holders[d.From] = true
			if len(holders) == j.majority() {
				return d
			}
		}
	}
	return nil
}

// reportMinorityCommit reports that s, the leader of term, committed the entry with a client's
// value, which only holders can have. The argument entry is a noun phrase for it, and index is its
// index, or 0 if that is unknown.
func (j *Judge) reportMinorityCommit(s *server, term raft.Term, entry string, index raft.Index,
	value int64, holders []raft.NodeID, shows step) {
	title := textf("%v committed an entry that no majority has", s.id)
	if len(holders) == 1 {
		shows.Text += " But no other server has confirmed that entry."
	} else {
		shows.Text += textf(" But in term %d only %s can have confirmed that entry, and a "+
			"majority is %d.", term, Names(holders), j.majority())
	}

	story, rule := j.leaderSteps(term), majorityCommit
	d := j.misleadingReply(s, term, index, value, holders)
	if d == nil {
		// The field Exhibit names a similar bug in package mutant. For majorityCommit, that bug is
		// a follower whose reply acknowledges too many entries. No misleading reply was found here,
		// so do not cite that bug.
		rule.Exhibit = ""
		f := j.violation(&rule, s.id, title, append(story, wrong(shows))...)
		f.Holders, f.Index = holders, index
		return
	}

	r := d.Request
	counted := j.arrival(d, "%v gets %v's reply to %s, and counts %v as having %s.", s.id, d.From,
		j.describe(r.Message), d.From, entry)
	if r.Term < term {
		rule = currentReplies
		story = append(append(j.leaderSteps(r.Term), j.origin(d)), story...)
		counted.Text = textf("The reply to the request of term %d arrives, and %v counts %v as "+
			"having %s.", r.Term, s.id, d.From, entry)
	}

	f := j.violation(&rule, s.id, title, append(story, inferred(counted), shows)...)
	f.Holders, f.Index = holders, index
}

// misleadingReply returns the reply that made s, the leader of term, overcount the replicas of an
// entry, or nil if the messages do not show one. It is the last successful reply from a server that
// is not among the holders, and that arrived when the entry existed. A reply from an earlier term
// takes precedence, and may have arrived earlier if it covers the entry's index.
func (j *Judge) misleadingReply(s *server, term raft.Term, index raft.Index, value int64,
	holders []raft.NodeID) (found *Delivery) {
	l := j.leaders[term]
	for _, d := range slices.Backward(s.replies) {
		if l == nil || d.At < l.since {
			break
		}

		r := d.Request
		if r == nil || (r.Kind != dialect.Append && r.Kind != dialect.Snapshot) {
			continue
		}
		if d.Answer == dialect.No || slices.Contains(holders, d.From) {
			continue
		}

		existed := d.At >= j.createdAfter(l, value)
		coversIndex := index > 0 && r.End().Index >= index
		if r.Term < term && (existed || coversIndex) {
			return d
		}
		if found == nil && existed && !s.resumedAfter(l.since) {
			found = d
		}
	}
	return found
}

// reportFollowerCommit reports that the follower s treats e as committed.
func (j *Judge) reportFollowerCommit(s *server, e dialect.Mark, shows step) {
	story := []step{j.creation(e)}
	rule, title := &followerCommit, textf("%v applied an entry that is not committed", s.id)

	if kept, other := j.ignoredConflict(s, e); kept != nil {
		j.violation(&replacesConflict, s.id,
			textf("%v kept an entry that conflicts with its leader's", s.id),
			append(append(story, j.leaderSteps(kept.Term)...), inferred(j.arrival(kept,
				"%v accepts an append from %v with %s, but keeps its own entry %d.",
				s.id, kept.From,
				j.entry(other), e.Index)), shows)...)
		return
	}

	d := s.latest(requiredPrefix{at: s.bootedAt}, func(d *Delivery) bool {
		return d.Commit >= e.Index && d.Term >= e.Term
	})
	if d == nil {
		j.violation(rule, s.id, title, append(story, wrong(shows))...)
		return
	}

	takes := j.arrival(d, "%v gets %s from %v, and takes over its commit index %d.", s.id,
		j.describe(d.Message), d.From, d.Commit)
	switch {
	case d.HasPrev && !d.prevMatches:
		takes.Text += textf(" The message follows entry %d of term %d, which %v has "+
			"never received.",
			d.Prev.Index, d.Prev.Term, s.id)
		if d.answer != dialect.No {
			rule, title = &matching, textf("%v took a commit index although its log did not match",
				s.id)
		}
	case d.HasPrev && d.End().Index < e.Index:
		takes.Text += textf(" The message does not show that %v's entry %d is the leader's.", s.id,
			e.Index)
	}
	takes = j.trigger(takes)

	if d.Term != e.Term {
		story = append(story, j.leaderSteps(d.Term)...)
	}
	j.violation(rule, s.id, title, append(story, takes, shows)...)
}

// ignoredConflict returns the first append that s accepted in full although it has another entry in
// the place of e, and that entry. The append is nil if there is none.
func (j *Judge) ignoredConflict(s *server, e dialect.Mark) (*Delivery, dialect.Mark) {
	for _, d := range s.requests {
		if d.Term <= e.Term || !d.Accepted() || d.At < s.bootedAt {
			continue
		}
		for _, other := range d.Entries {
			if other.Index == e.Index && other.Term != e.Term &&
				j.History.Contains(s.acked.last, other.Mark) {
				return d, other.Mark
			}
		}
	}
	return nil, dialect.Mark{}
}
