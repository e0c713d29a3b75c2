package sequencetest

// This file checks that a diagram shows only what was observed, and says what it cannot show.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func (c *checker) checkObserved() {
	lab := c.Header.Engine == trace.LabEngine
	var inferred bool
	c.eachPhrase(func(row int, _ raft.NodeID, p *sequence.Phrase) {
		inferred = inferred || p.Inferred
		if strings.Contains(p.Text, "fsync") && !c.hasFsync() {
			c.errorf("row %d says %q, but no fsync was observed", row, p.Text)
		}

		for _, k := range p.Ordinals {
			ev := &c.Events[k]
			note := noteOf(ev)
			isProgress := note != nil && note.Kind == raft.NoteProgress
			if lab && (ev.Body.Kind() == trace.KindSaved || isProgress) {
				c.errorf("row %d says %q, which the lab has invented", row, p.Text)
			}
			if p.Inferred != (ev.How == trace.Inferred) {
				c.errorf("row %d has the phrase %+v for an event with How %d", row, *p, ev.How)
			}
		}
	})

	if inferred && !c.hasNotice("inferred") {
		c.errorf("no notice explains the inferred notes: %q", c.d.Notices)
	}
	if c.isPolled() != c.hasNotice("messages are not visible") {
		c.errorf("the notices are %q, and whether the cluster is polled is %t", c.d.Notices,
			c.isPolled())
	}
	c.checkSampling()
}

func (r *Run) isPolled() bool {
	return r.Header.Caps&trace.Looked != 0 && r.Header.Caps&trace.Tapped == 0
}

func (c *checker) hasNotice(words string) bool {
	return slices.ContainsFunc(c.d.Notices, func(n string) bool {
		return strings.Contains(n, words)
	})
}

// checkSampling checks that a banner says so if events of the diagram's range were not reported.
func (c *checker) checkSampling() {
	isSampled := func(ev trace.Event) bool {
		b, ok := ev.Body.(trace.Missed)
		return ok && b.Why == trace.WhySampled
	}
	saysSo := slices.ContainsFunc(c.d.Rows, func(row sequence.Row) bool {
		return row.Kind == sequence.BannerRow && strings.Contains(row.Label.String(), "sampled")
	})
	if !saysSo && slices.ContainsFunc(c.Events[c.from:c.to], isSampled) {
		c.errorf("events were sampled, and no row says so")
	}
	if saysSo && !slices.ContainsFunc(c.Events[:c.to], isSampled) {
		c.errorf("a row says that events were sampled, but none were")
	}
}
