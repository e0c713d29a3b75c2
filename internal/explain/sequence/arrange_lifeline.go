package sequence

// This file chooses the lifelines, and records their statuses and the clients' bars.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// addLifelines adds the lifelines for steps, with the statuses that the earlier steps have left.
func (a *arranger) addLifelines(earlier, steps []step) {
	var ids []raft.NodeID
	add := func(id raft.NodeID, s *step) {
		if slices.Contains(ids, id) {
			return
		}
		if isServer(id) || (isLifeline(id) && a.isDrawn(s)) {
			ids = append(ids, id)
		}
	}

	for i := range earlier {
		if s := &earlier[i]; s.details != nil && isServer(s.lifeline) {
			a.statuses[s.lifeline] = s.status
			add(s.lifeline, s)
		}
	}
	for i := range steps {
		if s := &steps[i]; s.details == nil {
			add(s.message.from, s)
			add(s.message.to, s)
		} else {
			add(s.lifeline, s)
		}
	}

	for _, id := range orderLifelines(ids) {
		l := Lifeline{ID: id, Name: a.name(id)}
		if isServer(id) {
			l.Spans = []Span{{-1, a.statuses[id]}}
		}
		a.d.Lifelines = append(a.d.Lifelines, l)
	}
}

// orderLifelines returns lifelines from left to right. Clients is on the left unless You is there.
func orderLifelines(ids []raft.NodeID) []raft.NodeID {
	servers := slices.DeleteFunc(slices.Clone(ids), func(id raft.NodeID) bool {
		return !isServer(id)
	})
	slices.Sort(servers)
	switch hasYou, hasClients := slices.Contains(ids, You), slices.Contains(ids, Clients); {
	case hasYou && hasClients:
		return slices.Concat([]raft.NodeID{You}, servers, []raft.NodeID{Clients})
	case hasYou:
		return slices.Insert(servers, 0, You)
	case hasClients:
		return slices.Insert(servers, 0, Clients)
	}
	return servers
}

// statusChange is a step that has changed the status of its server.
type statusChange struct {
	*step
	position int
	cell     *cell // that of the step if it is drawn, or else the lifeline's previous cell
}

// trackState records what a step, drawn or not, has changed about its server's entries and status.
func (a *arranger) trackState(s *step) {
	if s.details == nil || !isServer(s.lifeline) {
		return
	}
	a.raiseEntries(s)
	if s.status != a.statuses[s.lifeline] {
		a.statuses[s.lifeline] = s.status
		c := cmp.Or(a.noteCells[s.details], a.newest(s.lifeline))
		a.changes = append(a.changes, statusChange{s, a.position, c})
	}
}

// addSpans starts a span for each change of status. All cells must have their rows.
func (a *arranger) addSpans() {
	for _, change := range a.changes {
		l, row := a.d.Lifeline(change.lifeline), a.rowOfChange(change)
		if last := &l.Spans[len(l.Spans)-1]; last.Row >= row {
			last.Status = change.status
		} else {
			l.Spans = append(l.Spans, Span{row, change.status})
		}
	}
	a.changes = a.changes[:0]
}

// rowOfChange returns the first row in which a lifeline shows a new status.
func (a *arranger) rowOfChange(change statusChange) int {
	c := change.cell
	row := max(c.row, a.lastBanner)
	if change.inCurrentRow || c.position >= change.position {
		return row
	}
	row++
	for row < len(a.d.Rows) && a.d.Rows[row].At < change.at && (c.next == nil || row < c.next.row) {
		row++
	}
	return row
}

// stillOpen is the end of a bar whose response has not been placed.
const stillOpen = -1

// beginBar starts the bar of a request, which may be nil.
func (a *arranger) beginBar(q *request, row int) {
	if q != nil && q.observed {
		a.bars[q] = len(a.d.Bars)
		a.d.Bars = append(a.d.Bars, Bar{Lifeline: q.client, From: row, To: stillOpen})
		a.barRequests = append(a.barRequests, q)
	}
}

// endBar ends the bar of a request, which may be nil.
func (a *arranger) endBar(q *request, row int) {
	if _, begun := a.bars[q]; !begun && q != nil && q.calledBefore(a.d.Events.From) {
		a.beginBar(q, -1)
	}
	if i, begun := a.bars[q]; begun {
		a.d.Bars[i].To = row
	}
}

// calledBefore reports whether a request was made before the event with the given ordinal.
func (q *request) calledBefore(ordinal uint64) bool {
	return q.call != nil && (q.call.tail == never || q.call.tail < ordinal)
}

// finishBars extends the open bars to the bottom, and assigns different lanes to overlapping bars.
// It removes a bar whose request has ended in a step that is not drawn, because its end has no row.
func (a *arranger) finishBars() {
	var bars []Bar
	for i, bar := range a.d.Bars {
		q := a.barRequests[i]
		if bar.To == stillOpen && q.result != nil && q.returnedAt < a.Until {
			continue
		}
		if bar.To == stillOpen {
			bar.To = len(a.d.Rows)
		}
		bars = append(bars, bar)
	}
	slices.SortStableFunc(bars, func(x, y Bar) int { return cmp.Compare(x.From, y.From) })
	ends := map[raft.NodeID][]int{} // the last row that is taken in each lane
	for i := range bars {
		bar := &bars[i]
		lanes := ends[bar.Lifeline]
		bar.Lane = slices.IndexFunc(lanes, func(end int) bool { return end < bar.From })
		if bar.Lane < 0 {
			bar.Lane, lanes = len(lanes), append(lanes, 0)
		}
		lanes[bar.Lane], ends[bar.Lifeline] = bar.To, lanes
	}
	a.d.Bars = bars
}
