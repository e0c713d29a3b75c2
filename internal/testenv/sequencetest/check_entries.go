package sequencetest

// This file checks the chips of log entries, and what a diagram says about saving them.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func (c *checker) checkEntries() {
	c.eachPhrase(func(row int, lifeline raft.NodeID, p *sequence.Phrase) {
		first, last := int(p.Ordinals[0]), int(p.Ordinals[len(p.Ordinals)-1])
		n, s := noteOf(&c.Events[first]), &c.effects[last]
		if n == nil {
			n = &raft.Note{}
		}

		from, to, log, until := n.From, s.after.last, &s.after.log, c.endOfBox(place{row, lifeline})
		if b, ok := c.Events[first].Body.(trace.Saved); ok {
			from, to = s.before.saved.Index+1, b.Last.Index
		}
		switch n.Kind {
		case raft.NoteCommitAdvanced:
			from, to = s.before.commit+1, n.Index
		case raft.NoteTruncated:
			to, log, until = s.before.last, &s.before.log, first
			if len(p.Log) == 0 && !c.isLive() && n.From > log.Base.Index {
				c.errorf("the phrase %+v in row %d lacks the log before it", *p, row)
			}
		}

		hasWrongEntries := len(p.Entries) > 0 &&
			(p.Entries[0].Index != from || !endsAt(p.Entries, to))
		hasWrongLog := len(p.Log) > 0 && (p.Log[0].Index > from || !endsAt(p.Log, to))
		if hasWrongEntries || hasWrongLog {
			c.errorf("the chips of %+v in row %d are not those from %d to %d", *p, row, from, to)
		}

		for _, e := range slices.Concat(p.Entries, p.Log) {
			id := entryID{e.Index, e.Term}
			switch {
			case !hasEntry(log, id) && s.before.known,
				e.Deleted != (n.Kind == raft.NoteTruncated && e.Index >= n.From):
				c.errorf("%q in row %d has the chip %+v, but the log is %v", p.Text, row, e, *log)
			case e.State == sequence.Saved && !c.wasSaved(lifeline, id, first, until),
				e.State == sequence.Committed && !c.wasCommitted(last, e.Index):
				c.errorf("%q in row %d has the chip %+v, whose state was not observed",
					p.Text, row, e)
			}
		}
	})
}

// endsAt reports whether entries are in order, and the last one has the given index.
func endsAt(entries []sequence.Entry, index raft.Index) bool {
	for i, e := range entries[1:] {
		if e.Index <= entries[i].Index {
			return false
		}
	}
	return entries[len(entries)-1].Index == index
}

func hasEntry(log *trace.Log, e entryID) bool {
	term, held := log.TermAt(e.index)
	return held && term == e.term
}

// endOfBox returns the ordinal before which all that a box says must have happened: that of the
// first message that leaves it, or else the end of the diagram.
func (c *checker) endOfBox(at place) int {
	if tails := c.cells[at][tailMark]; len(tails) > 0 {
		return tails[0]
	}
	return c.to
}

// wasCommitted reports whether a server has committed an index by the end of the step of event k.
func (c *checker) wasCommitted(k int, index raft.Index) bool {
	for i := k; i < c.to && c.isSameStep(k, i); i++ {
		if s := &c.effects[i]; s.server == c.effects[k].server && s.after.commit >= index {
			return true
		}
	}
	return false
}

// hasFsync reports whether the run's Saved events are observations of a disk.
func (r *Run) hasFsync() bool {
	return r.Header.Engine != trace.LabEngine && !r.isPolled() && r.Header.Store != "memory"
}

// wasSaved reports whether an entry was on a server's disk after any event from since to until.
func (r *Run) wasSaved(server raft.NodeID, e entryID, since, until int) bool {
	for k := since; k <= min(until, len(r.Events)-1) && r.hasFsync(); k++ {
		if s := &r.effects[k]; s.server == server && r.includes(server, s.after.saved, e) {
			return true
		}
	}
	return false
}

// includes reports whether the log of a server had an entry when it ended with last.
func (r *Run) includes(server raft.NodeID, last raft.Mark, e entryID) bool {
	return last.Index >= e.index && slices.ContainsFunc(r.logs[server], func(log trace.Log) bool {
		return hasEntry(&log, e) && hasEntry(&log, entryID{last.Index, last.Term})
	})
}
