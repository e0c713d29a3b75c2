package sequencetest

// This file matches a diagram's arrows and phrases with the events, and runs the checks.

import (
	"errors"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

// maxErrors limits the errors that are reported for one diagram.
const maxErrors = 5

// checker compares one diagram with the events of its run.
type checker struct {
	*Run
	d        *sequence.Diagram
	from, to int // d.Events
	unfolded []sequence.Range

	drawn  map[*message]*sequence.Arrow
	marks  []mark // in the order of their events
	cells  map[place]cell
	rowOf  map[int]int
	errors []error
}

// mark is the place of an event in a diagram.
type mark struct {
	ordinal int
	place
	role  markRole
	arrow *sequence.Arrow // nil for a phrase
}

type markRole string

const (
	tailMark   markRole = "tail"
	headMark   markRole = "head"
	crossMark  markRole = "cross" // the end of a lost message, which is not on the lifeline
	phraseMark markRole = "phrase"
)

func (m mark) String() string {
	return fmt.Sprintf("the %s of event %d at %v in row %d", m.role, m.ordinal, m.lifeline, m.row)
}

// Check returns an error unless a diagram is true to the events in its range. unfolded has the
// ranges of its Options.Unfold.
func (r *Run) Check(d *sequence.Diagram, unfolded ...sequence.Range) error {
	c := &checker{Run: r, d: d, from: int(d.Events.From), to: int(d.Events.To), unfolded: unfolded,
		drawn: map[*message]*sequence.Arrow{}, cells: map[place]cell{}, rowOf: map[int]int{}}
	if c.from > c.to || c.to > len(r.Events) {
		return fmt.Errorf("the diagram covers %v, but the run has %d events", d.Events,
			len(r.Events))
	}

	// The other checks rely on the matches.
	c.matchArrows()
	c.matchPhrases()
	if len(c.errors) > 0 {
		return errors.Join(c.errors...)
	}

	slices.SortStableFunc(c.marks, func(a, b mark) int { return a.ordinal - b.ordinal })
	for _, m := range c.marks {
		if c.cells[m.place] == nil {
			c.cells[m.place] = cell{}
		}
		c.cells[m.place][m.role] = append(c.cells[m.place][m.role], m.ordinal)
	}

	for _, check := range []func(){c.checkCounts, c.checkFoldedEffects, c.checkRows,
		c.checkLifelineOrder, c.checkClientOrder, c.checkBanners, c.checkTimes, c.checkSpans,
		c.checkBars, c.checkLabels, c.checkPhrases, c.checkObserved, c.checkCauses, c.checkEntries,
		c.checkEvidence, c.checkBookkeeping, c.checkMajorities, c.checkRefusals,
		c.checkBoxOrder, c.checkLateSaves} {
		check()
	}
	return errors.Join(c.errors...)
}

// CheckLevels checks the summary and the details of the whole run, and their pictures on a laptop.
func (r *Run) CheckLevels() error {
	recorder := r.Recorder(0, len(r.Events))
	for _, o := range []sequence.Options{{}, {Summary: true}} {
		d := recorder.Diagram(o)
		err := errors.Join(r.Check(d), CheckPicture(d, sequencesvg.View{Width: laptopWidth}))
		if err != nil {
			return fmt.Errorf("with Summary %t: %w", o.Summary, err)
		}
	}
	return nil
}

func (c *checker) errorf(format string, args ...any) {
	if len(c.errors) < maxErrors {
		c.errors = append(c.errors, fmt.Errorf(format, args...))
	}
}

func (c *checker) inRange(k int) bool { return c.from <= k && k < c.to }

func (c *checker) shows(id raft.NodeID) bool { return c.d.Lifeline(id) != nil }

// ends identifies a message by those of its events that are in the diagram's range.
type ends struct{ tail, head int }

func (c *checker) endsOf(m *message) ends {
	e := ends{none, none}
	if m.copiedAt >= c.to {
		return e
	}
	if c.inRange(m.tail) {
		e.tail = m.tail
	}
	if c.inRange(m.head) {
		e.head = m.head
	}
	return e
}

func ordinalOf(e sequence.End) int {
	if !e.Seen {
		return none
	}
	return int(e.Ordinal)
}

// matchArrows finds the message of each arrow. No message may have two arrows.
func (c *checker) matchArrows() {
	unmatched := map[ends][]*message{}
	for _, m := range c.messages {
		if e := c.endsOf(m); e != (ends{none, none}) {
			unmatched[e] = append(unmatched[e], m)
		}
	}
	for i := range c.d.Arrows {
		a := &c.d.Arrows[i]
		e := ends{ordinalOf(a.Tail), ordinalOf(a.Head)}
		if c.leavesRefusal(a) {
			unseen := *a // the message has no event for its sending
			unseen.Tail = sequence.End{Row: a.Head.Row}
			a, e.tail = &unseen, none
		}
		if len(unmatched[e]) == 0 {
			c.errorf("the arrow %+v is no message, or is drawn twice", *a)
			continue
		}
		m := unmatched[e][0]
		unmatched[e], c.drawn[m] = unmatched[e][1:], a
		c.checkArrow(a, m)
	}
}

// leavesRefusal reports whether an arrow is a live server's response that starts, without a time,
// at the box in which that server has refused the same request.
func (c *checker) leavesRefusal(a *sequence.Arrow) bool {
	m := c.endedBy[ordinalOf(a.Head)]
	if m == nil || m.tail != none || !a.Tail.Seen || c.d.Rows[a.Tail.Row].Note(a.From) == nil {
		return false
	}
	answer, ok := c.Events[a.Tail.Ordinal].Body.(trace.Answered)
	return ok && answer.Outcome == raft.OutcomeRefused && c.requestByID[answer.Request] == m.request
}

func (c *checker) checkArrow(a *sequence.Arrow, m *message) {
	hasWrongKind := a.Kind != m.kind && (m.rpc != nil || m.request != nil)
	switch {
	case a.From != m.from || a.To != m.to || hasWrongKind:
		c.errorf("%v, of kind %d, is drawn as %+v", m, m.kind, *a)
	case !c.shows(a.From) || !c.shows(a.To):
		c.errorf("the arrow %+v lacks a lifeline", *a)
	case (a.Fate == "") != (a.Head.Seen && m.dropped == 0):
		c.errorf("%v, with the drop reason %q, is drawn with Fate %q", m, m.dropped, a.Fate)
	case a.Tail.Row < 0 || a.Tail.Row > a.Head.Row || a.Head.Row >= len(c.d.Rows):
		c.errorf("the arrow %+v points upwards, or out of the %d rows", *a, len(c.d.Rows))
	case !a.Tail.Seen && a.Tail.Row != a.Head.Row:
		c.errorf("the arrow %+v starts in an earlier row, although its tail was not seen", *a)
	case (a.Tail.Seen || a.SentAt != sequence.UnknownTime) &&
		(m.tail == none || a.SentAt != c.Events[m.tail].At):
		c.errorf("%v was not sent at %d µs", m, a.SentAt)
	}

	if a.Tail.Seen {
		c.addMark(mark{m.tail, place{a.Tail.Row, a.From}, tailMark, a})
	}
	if a.IsLost() {
		c.addMark(mark{m.head, place{a.Head.Row, a.To}, crossMark, a})
	} else if a.Head.Seen {
		c.addMark(mark{m.head, place{a.Head.Row, a.To}, headMark, a})
	}
}

func (c *checker) addMark(m mark) {
	c.marks, c.rowOf[m.ordinal] = append(c.marks, m), m.row
}

// eachPhrase calls visit for every phrase of the diagram.
func (c *checker) eachPhrase(visit func(row int, lifeline raft.NodeID, p *sequence.Phrase)) {
	for row := range c.d.Rows {
		for _, note := range c.d.Rows[row].Notes {
			for i := range note.Phrases {
				visit(row, note.Lifeline, &note.Phrases[i])
			}
		}
	}
}

// matchPhrases checks that each phrase is at the lifeline that its events are about.
func (c *checker) matchPhrases() {
	c.eachPhrase(func(row int, lifeline raft.NodeID, p *sequence.Phrase) {
		if len(p.Ordinals) == 0 || p.Text == "" || !c.shows(lifeline) {
			c.errorf("the phrase %+v in row %d lacks events, a text or its lifeline", *p, row)
		}
		for _, ordinal := range p.Ordinals {
			k := int(ordinal)
			if !c.inRange(k) || !c.isAbout(k, lifeline) {
				c.errorf("the phrase %+v is at %v, but event %d is not", *p, lifeline, k)
				continue
			}
			c.addMark(mark{k, place{row, lifeline}, phraseMark, nil})
		}
	})
}

// isAbout reports whether a phrase about an event belongs at a lifeline.
func (c *checker) isAbout(k int, lifeline raft.NodeID) bool {
	switch b := c.Events[k].Body.(type) {
	case trace.KeyFrame:
		return isServer(lifeline)
	case trace.Returned:
		q := c.requestByID[b.Request]
		return q != nil && q.client == lifeline
	}
	return c.effects[k].server == lifeline
}
