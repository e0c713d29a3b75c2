package sequencetest

// This file checks that a diagram keeps the order and the times of its events.

import (
	"math"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
)

// checkRows checks what each kind of row may contain.
func (c *checker) checkRows() {
	type identity struct {
		kind    sequence.RowKind
		ordinal uint64
	}
	used, seen := make([]bool, len(c.d.Rows)), map[identity]bool{}
	for _, m := range c.marks {
		used[m.row] = true
		if c.d.Rows[m.row].Kind != sequence.EventRow {
			c.errorf("%v is not in an event row", m)
		}
	}

	for _, a := range c.d.Arrows {
		used[a.Head.Row] = true
	}

	for i, row := range c.d.Rows {
		id := identity{row.Kind, row.Ordinal}
		switch {
		case seen[id]:
			c.errorf("row %d has the same kind and ordinal as an earlier row: %v", i, id)
		case row.Kind == sequence.EventRow && !used[i]:
			c.errorf("row %d is empty", i)
		case row.Kind == sequence.GapRow && row.Wait == 0 && row.Fold.Messages() == 0:
			c.errorf("the gap in row %d has neither a wait nor messages", i)
		}
		seen[id] = true

		for j, note := range row.Notes {
			if slices.ContainsFunc(row.Notes[:j], func(other sequence.Note) bool {
				return other.Lifeline == note.Lifeline
			}) {
				c.errorf("row %d has two notes at %v", i, note.Lifeline)
			}
			if !slices.IsSortedFunc(note.Phrases, func(a, b sequence.Phrase) int {
				return int(a.Ordinals[0]) - int(b.Ordinals[0])
			}) {
				c.errorf("the phrases in row %d are out of order: %+v", i, note.Phrases)
			}
		}
	}
}

// checkLifelineOrder checks that each lifeline has its events in their true order, with two
// exceptions. A message leaves the box that led to it, even if it has waited for an fsync while
// later boxes happened; checkCauses checks that box. And a server may receive a batch of messages
// before it reports their effects, each of which stands at its own arrow.
func (c *checker) checkLifelineOrder() {
	lowest := map[raft.NodeID]map[markRole]mark{}
	for _, m := range c.marks {
		if m.role == crossMark {
			continue
		}
		if lowest[m.lifeline] == nil {
			lowest[m.lifeline] = map[markRole]mark{}
		}
		for _, earlier := range lowest[m.lifeline] {
			if !c.mayFollow(m, earlier) {
				c.errorf("%v is not below %v", m, earlier)
			}
		}
		if m.row >= lowest[m.lifeline][m.role].row {
			lowest[m.lifeline][m.role] = m
		}
	}
}

// checkBoxOrder checks that no box starts later than a box in a lower row, on any lifeline, and
// that a candidate's row has its time. A box at joined replies starts with the last of them.
func (c *checker) checkBoxOrder() {
	const tolerance = 10 * raft.Microsecond // each caption of a script takes a microsecond
	var above, latest raft.Time
	for i, row := range c.d.Rows {
		for _, note := range row.Notes {
			marks := c.cells[place{i, note.Lifeline}]
			start := c.Events[slices.Max(append(marks[phraseMark][:1:1], marks[headMark]...))].At
			latest = max(latest, start)
			if start < above {
				c.errorf("row %d, %q, is below a box that is %d µs later", i, c.d.Describe(i),
					above-start)
			}
			if slices.ContainsFunc(marks[phraseMark], c.campaigns) && len(marks[headMark]) == 0 &&
				!c.isLive() && start-row.At > tolerance {
				c.errorf("row %d, %q, has a candidate of %d µs", i, c.d.Describe(i), start)
			}
		}
		above = latest
	}
}

func (r *Run) campaigns(k int) bool {
	n := noteOf(&r.Events[k])
	return n != nil && (n.Kind == raft.NoteBecameCandidate || n.Kind == raft.NoteBecamePreCand)
}

// checkLateSaves checks that an entry that is drawn as saved was saved before the next commit that
// is drawn below it.
func (c *checker) checkLateSaves() {
	var commits []mark
	for _, m := range c.marks {
		if n := noteOf(&c.Events[m.ordinal]); n != nil && n.Why == raft.WhyQuorumSaved {
			commits = append(commits, m)
		}
	}
	c.eachPhrase(func(row int, lifeline raft.NodeID, p *sequence.Phrase) {
		first := int(p.Ordinals[0])
		i := slices.IndexFunc(commits, func(m mark) bool {
			return m.row > row && m.ordinal > first
		})
		for _, e := range p.Entries {
			if i >= 0 && e.State == sequence.Saved &&
				!c.wasSaved(lifeline, entryID{e.Index, e.Term}, first, commits[i].ordinal) {
				c.errorf("%q in row %d was saved after %v", p.Text, row, commits[i])
			}
		}
	})
}

// mayFollow reports whether two events of one lifeline are drawn in a valid order.
func (c *checker) mayFollow(m, earlier mark) bool {
	at := c.cells[m.place]
	switch {
	case m.row > earlier.row, m.role == tailMark && len(at[phraseMark]) > 0:
		return true
	case m.row < earlier.row:
		if m.role != phraseMark || earlier.role != headMark {
			return false
		}
		decidesOnArrival := slices.Contains(at[headMark], c.cause(m.ordinal)) &&
			noteOf(&c.Events[m.ordinal]) != nil
		return decidesOnArrival && (c.isLive() || !c.actsBetween(earlier.ordinal, m.ordinal))
	case m.role == headMark && earlier.role == phraseMark:
		// Equal replies share a row until the server decides something without the later ones.
		n := noteOf(&c.Events[earlier.ordinal])
		return at[headMark][0] < earlier.ordinal && n != nil && n.Kind == raft.NoteProgress
	}
	return (m.role == tailMark) == (earlier.role == tailMark)
}

// completesMajority reports whether an event is a decision that needed a majority's replies.
func (r *Run) completesMajority(k int) bool {
	n := noteOf(&r.Events[k])
	if n == nil {
		return false
	}
	return n.Kind == raft.NoteBecameLeader || n.Why == raft.WhyQuorumSaved ||
		n.Why == raft.WhyPreVoteWon || n.Why == raft.WhyQuorumAnswered
}

// checkClientOrder checks the order of all clients' calls and responses among each other.
func (c *checker) checkClientOrder() {
	var last *mark
	for i, m := range c.marks {
		if isServer(m.lifeline) {
			continue
		}
		if last != nil {
			onlyOneIsTail := (m.role == tailMark) != (last.role == tailMark)
			if m.row < last.row || (m.row == last.row && onlyOneIsTail) {
				c.errorf("%v is not below %v", m, *last)
			}
		}
		last = &c.marks[i]
	}
}

// hasTimeOf reports whether a time is that of event k, or of the sending if k ends a message in a
// way that affects no server.
func (c *checker) hasTimeOf(k int, at raft.Time) bool {
	m := c.endedBy[k]
	affectsNoServer := m != nil && (m.dropped != 0 || m.kind == sequence.Response)
	if affectsNoServer && c.inRange(m.tail) && c.Events[m.tail].At == at {
		return true
	}
	return c.inRange(k) && c.Events[k].At == at
}

// checkTimes checks the rows' times, and that no drawn event happened during a wait.
func (c *checker) checkTimes() {
	rows, at := c.d.Rows, c.d.Start
	if c.from < c.to && at < c.Events[c.from].At {
		c.errorf("the diagram starts at %d µs, before its first event at %d", at,
			c.Events[c.from].At)
	}

	for i, row := range rows {
		k := int(row.Ordinal)
		if row.At < at || (row.At > at && !c.hasTimeOf(k, row.At)) {
			c.errorf("row %d, for event %d, is at %d µs, after a row at %d", i, k, row.At, at)
		}
		at = row.At

		if row.Wait == 0 {
			continue
		}
		above, below := c.d.Start, raft.Time(math.MaxInt64)
		for _, m := range c.marks {
			if m.row < i {
				above = max(above, c.Events[m.ordinal].At)
			} else {
				below = min(below, c.Events[m.ordinal].At)
			}
		}
		if limit := min(below, c.Events[c.to-1].At) - above; row.Wait > limit {
			c.errorf("row %d names a wait of %d µs, but the events around it are %d µs apart", i,
				row.Wait, limit)
		}
	}
}
