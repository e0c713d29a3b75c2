package sequencetest

// This file checks the servers' spans and the clients' bars.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
)

// checkSpans checks that in each row a server shows a status that it had after its last event up to
// that row, and before its next one.
func (c *checker) checkSpans() {
	for _, l := range c.d.Lifelines {
		if !isServer(l.ID) {
			continue
		}
		if len(l.Spans) == 0 || l.Spans[0] != (sequence.Span{Row: -1,
			Status: c.statusAfter(l.ID, c.from-1)}) {
			c.errorf("%v starts as %+v, but has the spans %+v", l.ID,
				c.statusAfter(l.ID, c.from-1), l.Spans)
			continue
		}

		marks := slices.DeleteFunc(slices.Clone(c.marks), func(m mark) bool {
			return m.lifeline != l.ID || m.role == crossMark ||
				(m.role == tailMark && len(c.cells[m.place][phraseMark]) > 0)
		})
		slices.SortStableFunc(marks, func(a, b mark) int { return a.row - b.row })

		spans, since := l.Spans, c.from-1
		for row := range c.d.Rows {
			for len(spans) > 1 && spans[1].Row <= row {
				spans = spans[1:]
			}
			for len(marks) > 0 && marks[0].row <= row {
				since, marks = max(since, marks[0].ordinal), marks[1:]
			}

			until := c.to
			if len(marks) > 0 {
				until = marks[0].ordinal
			}
			if !c.hadStatus(l.ID, spans[0].Status, since, until) {
				c.errorf("%v is shown as %+v in row %d, but was not between the events %d and %d",
					l.ID, spans[0].Status, row, since, until)
				break
			}
		}
	}
}

// hadStatus reports whether a server had a status after any event from since to until-1.
func (r *Run) hadStatus(id raft.NodeID, status sequence.Status, since, until int) bool {
	return r.statusAfter(id, since) == status ||
		slices.ContainsFunc(r.statuses[id], func(c statusChange) bool {
			return since < c.ordinal && c.ordinal < until && c.Status == status
		})
}

// checkBars checks that each drawn request has a bar from its call to its response, and that two
// bars overlap exactly if their requests did.
func (c *checker) checkBars() {
	type drawnRequest struct {
		*request
		sequence.Bar
	}

	var drawn []drawnRequest
	bars := slices.Clone(c.d.Bars)
	for _, q := range c.requests {
		want, required := c.barOf(q)
		i := slices.IndexFunc(bars, func(b sequence.Bar) bool {
			return b.Lifeline == want.Lifeline && b.From == want.From && b.To == want.To
		})
		if i >= 0 {
			drawn, bars = append(drawn, drawnRequest{q, bars[i]}), slices.Delete(bars, i, i+1)
		} else if required {
			c.errorf("the request of event %d lacks the bar %+v", q.call.tail, want)
		}
	}
	if len(bars) > 0 {
		c.errorf("the bars %+v are no requests", bars)
	}

	for i, a := range drawn {
		for _, b := range drawn[:i] {
			// Requests are in the order of their calls, so b started first.
			overlapped := b.returned == none || a.call.tail < b.returned
			if overlapped != (a.From <= b.To) {
				c.errorf("the bars %+v and %+v misstate whether their requests overlapped", a.Bar,
					b.Bar)
			}
			if overlapped && a.Lifeline == b.Lifeline && a.Lane == b.Lane {
				c.errorf("the bars %+v and %+v cover each other", a.Bar, b.Bar)
			}
		}
	}
}

// barOf returns the bar of a request, without a lane. It is the zero Bar if the request cannot have
// one. A bar is optional if neither of its ends is in the diagram.
func (c *checker) barOf(q *request) (bar sequence.Bar, required bool) {
	if q.call.tail == none || q.call.tail >= c.to || (q.returned != none && q.returned < c.from) {
		return sequence.Bar{}, false
	}
	from, called := c.rowOf[q.call.tail]
	to, returned := c.rowOf[q.returned]
	if c.inRange(q.call.tail) != called || c.inRange(q.returned) != returned {
		if q.client == sequence.You && (called || returned || !c.mayFold(q)) {
			c.errorf("an end of the visitor's request of event %d is missing", q.call.tail)
		}
		return sequence.Bar{}, false
	}
	if !called {
		from = -1
	}
	if !returned {
		to = len(c.d.Rows)
	}
	return sequence.Bar{Lifeline: q.client, From: from, To: to}, called || returned
}
