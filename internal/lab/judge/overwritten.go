package judge

// This file implements Config.AwaitsLoss: the run continues after a leader has committed an entry
// of an earlier term, so that it can show how that entry is lost.

import "github.com/raftarium/raftarium/internal/lab/dialect"

// HasPostponed reports whether a violation was held back because of Config.AwaitsLoss.
func (j *Judge) HasPostponed() bool { return j.postponed != nil }

// postpone returns the finding to report in place of f, or nil if the run is to continue.
func (j *Judge) postpone(f *Finding) *Finding {
	if j.AwaitsLoss && j.postponed == nil && f.Rule == &ownTermCommit {
		j.postponed = f
	}
	switch {
	case j.postponed == nil:
		return f
	case f.Rule == &ownTermCommit || f.Rule == &followerCommit:
		return nil // followers repeat the leader's commit
	}
	return j.postponed
}

// checkOverwritten is called when a value is applied, in the step applies. If the server of the
// postponed finding has applied another write at that index, it reports the finding with the steps
// in which that write was lost.
func (j *Judge) checkOverwritten(index, value int64, applies step) {
	f, first := j.postponed, j.applied[index]
	if f == nil || j.finding != nil || first.server != f.Server || first.value == 0 ||
		first.value == value {
		return
	}
	lost, _ := j.History.Place(first.value)
	if d, other := j.overwritingAppend(lost); d != nil {
		f.Story = append(f.Story, j.arrival(d, "%v wins term %d, and %v replaces the committed "+
			"entry with %s.", d.From, d.Term, d.To, j.entry(other)))
	}
	applies.Text += textf(" The write %d, which %v has applied at that index, is lost.",
		first.value, first.server)
	f.Story = append(f.Story, applies)
	j.finding = f // without Lost, because steps for the partitions would make the story too long
}

// overwritingAppend returns an append with which a server that had accepted e accepted another
// entry at the same index, and that entry. The append is nil if there is none.
func (j *Judge) overwritingAppend(e dialect.Mark) (*Delivery, dialect.Mark) {
	for _, s := range j.servers[1:] {
		had := false
		for _, d := range s.requests {
			for _, other := range d.Entries {
				if !d.Accepted() || other.Index != e.Index {
					continue
				}
				if had && other.Mark != e {
					return d, other.Mark
				}
				had = other.Mark == e
			}
		}
	}
	return nil, dialect.Mark{}
}
