package sequencetest

// This file checks what a summary must leave out, and what every diagram must show.

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

var (
	bookkeeping = regexp.MustCompile(`fsync|nextIndex|matchIndex`)
	majority    = regexp.MustCompile(`(\d+) of \d+`)
)

// evidence returns the events of the diagram's range that its violations name.
func (c *checker) evidence() (ordinals []int) {
	for k := c.from; k < c.to; k++ {
		violation, _ := c.Events[k].Body.(trace.Violation)
		for _, id := range violation.Evidence {
			if named, ok := c.ordinals[id]; ok && c.inRange(named) {
				ordinals = append(ordinals, named)
			}
		}
	}
	return ordinals
}

func (c *checker) checkEvidence() {
	for _, k := range c.evidence() {
		// A timer has no box, so the message that has reset it stands for it.
		if n := noteOf(&c.Events[k]); n != nil && n.Kind == raft.NoteDeadlineSet {
			k = c.cause(k)
		}
		if _, drawn := c.rowOf[k]; !drawn && c.inRange(k) {
			c.errorf("event %d is evidence, and is not drawn: %T %+[2]v", k, c.Events[k].Body)
		}
	}
}

// checkBookkeeping checks that a summary mentions fsync, nextIndex and matchIndex only as evidence
// of a violation, or in an opened fold.
func (c *checker) checkBookkeeping() {
	if !c.d.IsSummary {
		return
	}

	evidence := c.evidence()
	isWanted := func(ordinal uint64) bool {
		k := int(ordinal)
		m := c.endedBy[c.cause(k)]
		if slices.Contains(evidence, k) || c.isUnfolded(k) || c.isOpened(m) {
			return true
		}
		return m != nil && m.request != nil && c.isOpened(m.request.response)
	}

	c.eachPhrase(func(row int, _ raft.NodeID, p *sequence.Phrase) {
		if bookkeeping.MatchString(p.Text) && !slices.ContainsFunc(p.Ordinals, isWanted) {
			c.errorf("row %d of a summary says %q", row, p.Text)
		}
	})
}

func (c *checker) isOpened(m *message) bool {
	return m != nil && (c.isUnfolded(m.tail) || c.isUnfolded(m.head))
}

func (c *checker) isUnfolded(k int) bool {
	return slices.ContainsFunc(c.unfolded, func(r sequence.Range) bool {
		return r.Contains(uint64(k))
	})
}

// checkMajorities checks that a count such as "3 of 5" is that of the drawn replies and the
// server itself. Commits and reads that only serve background clients need no replies.
func (c *checker) checkMajorities() {
	c.eachPhrase(func(row int, lifeline raft.NodeID, p *sequence.Phrase) {
		k := int(p.Ordinals[0])
		if !c.completesMajority(k) || (!c.isImportant(k) && !c.confirmsVisitorsRead(k)) {
			return
		}
		count := majority.FindStringSubmatch(p.Text)
		if count == nil {
			return
		}

		n, s, voters := noteOf(&c.Events[k]), &c.effects[k], map[raft.NodeID]bool{}
		if s.before.config.Voter(lifeline) &&
			(n.Kind != raft.NoteCommitAdvanced || s.before.saved.Index >= n.Index) {
			voters[lifeline] = true
		}
		for _, m := range c.messages {
			if m.to != lifeline || m.dropped != 0 || m.head == none || m.head > k {
				continue
			}
			isAbove := m.head < c.from || (c.drawn[m] != nil && c.drawn[m].Head.Row <= row)
			if isAbove && c.counts(k, m) && s.before.config.Voter(m.from) {
				voters[m.from] = true
			}
		}

		// A leader may ignore a reply, for example that of a server that has lost data.
		if want, _ := strconv.Atoi(count[1]); len(voters) < want {
			c.errorf("row %d says %q, but shows the support of %v", row, p.Text, voters)
		}
	})
}

func (c *checker) confirmsVisitorsRead(k int) bool {
	return noteOf(&c.Events[k]).Kind == raft.NoteReadConfirmed &&
		slices.ContainsFunc(c.requests, func(q *request) bool {
			return q.client == sequence.You && q.op == "get" && c.inRange(q.call.head) &&
				q.call.head < k && q.response != nil && k < q.response.tail && k < q.returned
		})
}

// checkRefusals checks that a summary counts the visitor's folded refusals under their reasons. It
// may also count those of other clients.
func (c *checker) checkRefusals() {
	counted, visitors, all := map[string]int{}, map[string]int{}, map[string]int{}
	for _, m := range c.messages {
		if m.kind != sequence.Response || c.drawn[m] != nil || c.endsOf(m) == (ends{none, none}) ||
			m.tail == none {
			continue
		}
		if b := c.Events[m.tail].Body.(trace.Answered); b.Outcome == raft.OutcomeRefused {
			all[reasonOf(b.Why)]++
			if m.to == sequence.You && c.inRange(m.request.call.tail) && c.inRange(m.head) {
				visitors[reasonOf(b.Why)]++
			}
		}
	}
	for i := range c.d.Rows {
		for _, refusal := range c.d.Rows[i].Fold.Refusals {
			counted[refusal.Reason] += refusal.Count
		}
	}
	for _, reasons := range []map[string]int{counted, visitors} {
		for reason := range reasons {
			if n := counted[reason]; n < visitors[reason] || n > all[reason] {
				c.errorf("the folds count the refusals %v, but the visitor's are %v",
					counted, visitors)
			}
		}
	}
}
