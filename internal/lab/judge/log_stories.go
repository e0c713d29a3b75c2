package judge

// This file finds the wrong decision behind an entry that is missing from a log, or has changed.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// reportChangedEntry reports that the leader s sends e with another value than before. If s has
// accepted entries from another server in between, that is where its log changed.
func (j *Judge) reportChangedEntry(s *server, e dialect.Entry) {
	first := j.firstSending(e.Mark)
	again := j.at(s.id, "%v sends %v as entry %d of term %d.", s.id, e.Value, e.Index, e.Term)
	story := append(j.leaderSteps(e.Term), first)
	if d := s.latest(requiredPrefix{at: raft.Time(first.At)}, func(d *Delivery) bool {
		return d.Accepted() && len(d.Entries) > 0 && d.Term < e.Term
	}); d != nil {
		story = append(story, inferred(j.arrival(d, "%v accepts %s from %v, which "+
			"changes its log.", s.id, j.describeWithTerm(d.Message), d.From)))
	} else {
		again = wrong(again)
	}
	j.violation(&oneEntry, s.id,
		textf("%v sent two different entries %d of term %d", s.id, e.Index, e.Term),
		append(story, again)...)
}

// reportLoss reports that the log of s, which must include p, ends with last. The step reveals is
// the vote request that says so. The wrong decision is the event that explains the loss, if any.
func (j *Judge) reportLoss(s *server, p requiredPrefix, last dialect.Mark, reveals step) {
	had := j.prefixStep(s, p)
	var f *Finding
	loss := &Loss{Server: s.id, At: s.bootedAt, Last: last}
	lost := "an entry that it had acknowledged"
	if p.by == nil {
		lost = "an entry that it had sent as leader"
	}

	switch rule, d := j.truncatingRequest(s, p, last); {
	case d != nil:
		title, story := textf("%v deleted %s", s.id, lost), j.lateRequest(d, p, last)
		loss.At = d.decidedAt()
		if rule == &oldTerm {
			title += ", for a leader of an earlier term"
			story = append(j.leaderSteps(d.Term, p.term), story...)
		}
		f = j.violation(rule, s.id, title, slices.Concat([]step{had}, story, []step{reveals})...)
	case rule != nil:
		title := textf("%v lost an acknowledged entry in a restart", s.id)
		if p.by == nil {
			title = textf("%v lost an entry in a restart that it had counted as leader", s.id)
		}
		f = j.violation(rule, s.id, title, append(
			j.forgotten(s, had, p.at, textf("entry %d of term %d", p.last.Index, p.last.Term)),
			reveals)...)
	case p.by != nil:
		reveals.Text += " Either it does not have that entry, or it describes its log wrongly."
		j.violation(&reportsLog, s.id, missingEntryTitle(s.id), j.claimStep(s, p), neutral(reveals))
		return
	default:
		j.violation(&reportsLog, s.id,
			textf("%v reported a log that is behind what it must have", s.id), had,
			neutral(reveals))
		return
	}

	if p.by != nil {
		f.AcknowledgedAt = p.at
	}
	if last.Index < p.last.Index {
		f.Loss = loss
	}
}

func missingEntryTitle(id raft.NodeID) string {
	return textf("%v acknowledged an entry, but reported a log without it", id)
}

// WithObservedTitle returns a copy of f whose title does not assume that the server stored what it
// acknowledged. It is for runs that cannot be replayed to check that.
func (f Finding) WithObservedTitle() *Finding {
	if f.AcknowledgedAt != 0 {
		f.Title = missingEntryTitle(f.Server)
	}
	return &f
}

// truncatingRequest looks for the request that truncated a server's log from p.last to last, and
// returns the violated rule with it. It returns only the rule if a restart explains the loss, and
// neither if nothing does.
func (j *Judge) truncatingRequest(s *server, p requiredPrefix,
	last dialect.Mark) (*Rule, *Delivery) {
	if d := s.latest(p, func(d *Delivery) bool {
		isAppendUpToLast := d.HasPrev && d.End() == last
		isSnapshotUpToLast := d.Kind == dialect.Snapshot && d.Last == last && d.HasLast
		return (isAppendUpToLast && d.answer != dialect.No) || isSnapshotUpToLast
	}); d != nil {
		switch {
		case d.Kind == dialect.Snapshot:
			return &keepsSuffix, d
		case d.Term < p.term && s.bootedAt <= p.at:
			return &oldTerm, d
		}
		return &keepsEntries, d
	}

	if d := s.latest(p, func(d *Delivery) bool {
		return len(d.Entries) > 0 && d.End() == last && d.Term < d.floor.term
	}); d != nil && s.bootedAt <= p.at {
		return &oldTerm, d
	}

	// After a restart, the log may be an earlier one, whose entries a leader had since replaced.
	truncated := j.History.Contains(p.last, last)
	if s.bootedAt > p.at && (truncated || last.Index <= s.upperBound[last.Term]) &&
		s.latest(requiredPrefix{at: s.bootedAt}, func(d *Delivery) bool {
			return d.Kind == dialect.Snapshot || (d.Accepted() && len(d.Entries) > 0)
		}) == nil {
		return &logSaved, nil
	}

	if d := s.latest(p, func(d *Delivery) bool {
		return d.HasPrev && (d.answer == dialect.No || d.End().Index < p.last.Index)
	}); d != nil && truncated && s.snapshotAt < p.at {
		return &keepsOnRefusal, d
	}
	return nil, nil
}

// latest returns the most recent matching request that s received, or finished handling, after p
// was established. It returns nil if there is none.
func (s *server) latest(p requiredPrefix, match func(*Delivery) bool) *Delivery {
	for _, d := range slices.Backward(s.requests) {
		if d == p.by || d.At < p.at {
			break
		}
		if match(d) {
			return d
		}
	}
	for _, d := range slices.Backward(s.requests) {
		if d != p.by && d.resumedAt > p.at && match(d) {
			return d
		}
	}
	return nil
}

// lateRequest returns the steps for the request d, which made a server truncate its log after last.
func (j *Judge) lateRequest(d *Delivery, p requiredPrefix, last dialect.Mark) []step {
	does := textf("cuts its log after entry %d", last.Index)
	switch {
	case last.Index == 0:
		does = "empties its log"
	case !j.History.Contains(p.last, last):
		does = textf("replaces its log with one that %s", endsAt(last))
	}
	if d.resumedAt != 0 {
		return []step{inferred(j.arrival(d, "%v finishes handling %s from %v, and %s.", d.To,
			j.describe(d.Message), d.From, does))}
	}
	if d.SentAt >= p.at || !d.delayed() {
		return []step{inferred(j.arrival(d, "%v gets %s from %v, and %s.", d.To,
			j.describe(d.Message), d.From, does))}
	}
	return []step{j.origin(d),
		inferred(j.arrival(d, "The delayed message arrives, and %v %s.", d.To, does))}
}
