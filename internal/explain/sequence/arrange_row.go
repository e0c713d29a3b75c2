package sequence

// This file assigns rows to cells.
//
// Boxes and arrivals are placed in the order of their times, across all lifelines. The cells of a
// line share a row only if nothing else that is drawn has happened between them. A follower that
// receives an entry after its commit therefore gets a row below that commit.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/raft/trace"
)

// flush assigns rows to all pending cells. No later step can be placed above them.
func (a *arranger) flush() {
	slices.SortStableFunc(a.pending, func(x, y *cell) int { return cmp.Compare(x.at, y.at) })
	for i, c := range a.pending {
		// Place points and undelivered messages last, so that they can share the row in which the
		// messages of their line arrive.
		if !c.isPoint() && (c.isOnLifeline() || c.line.firstArrival == nil) {
			a.placeCell(c, a.pending[i+1:])
		}
	}
	for _, c := range a.pending {
		a.placeCell(c, nil)
	}
	a.pending = a.pending[:0]
	clear(a.lines)
	a.addSpans()
}

// placeCell assigns a row to a cell, and to the cells that share it. later has the cells that
// follow c in time.
func (a *arranger) placeCell(c *cell, later []*cell) {
	if c.isPlaced {
		return
	}
	a.placePredecessors(c)
	if c.line == nil {
		a.fillRow(a.rowWithoutLine(c), c)
		return
	}
	cells := a.cellsOfRow(c, later)
	for _, member := range cells {
		a.placePredecessors(member)
	}
	row := a.addRow(EventRow, c.event.ordinal, c.event.at, c.line.label)
	for _, member := range cells {
		a.fillRow(row, member)
	}
}

// cellsOfRow returns c, and the other cells of its line that can share its row.
func (a *arranger) cellsOfRow(c *cell, later []*cell) []*cell {
	interruption := slices.IndexFunc(later, func(other *cell) bool {
		needsRow := !other.isPlaced && other.isOnLifeline() && !other.isPoint()
		return needsRow && (other.line != c.line || !a.isReady(other))
	})
	cells := []*cell{c}
	for _, other := range c.line.cells {
		isLate := other.isOnLifeline() && interruption >= 0 && other.at > later[interruption].at
		if other != c && !other.isPlaced && !isLate && a.isReady(other) {
			cells = append(cells, other)
		}
	}
	return cells
}

// predecessors returns the cells that must be in rows above c: the previous cell of its lifeline,
// and the cells that its messages leave.
func (a *arranger) predecessors(c *cell) (cells []*cell) {
	if c.isOnLifeline() {
		cells = append(cells, c.previous)
	}
	for _, m := range c.incoming {
		switch source := a.sources[m]; {
		case source == nil:
		case source.isPoint() && !source.isPlaced: // it can be in the row of c
			cells = append(cells, source.previous)
		default:
			cells = append(cells, source)
		}
	}
	return cells
}

func (a *arranger) placePredecessors(c *cell) {
	for _, above := range a.predecessors(c) {
		a.placeCell(above, nil)
	}
}

// isReady reports whether all cells that must be above c have their rows, except for points that
// can get one now. A point with a message in flight waits, because it shares that message's row.
func (a *arranger) isReady(c *cell) bool {
	isInFlight := func(m *message) bool { return m.head >= a.Until }
	for _, above := range a.predecessors(c) {
		if above.isPlaced {
			continue
		}
		mustWait := !above.isPoint() || slices.ContainsFunc(above.outgoing, isInFlight)
		if mustWait || !a.isReady(above) {
			return false
		}
	}
	return true
}

// rowWithoutLine returns a row for a cell in which no message ends. That is the last row if the
// cell can share it, and otherwise a new one.
func (a *arranger) rowWithoutLine(c *cell) int {
	last := len(a.d.Rows) - 1
	if last > c.previous.row && a.canShare(&a.d.Rows[last], c) {
		return last
	}
	return a.addRow(EventRow, c.event.ordinal, c.event.at, Label{})
}

// canShare reports whether a cell without a line is close enough in time to join the last row.
// A timeout or a fault must be simultaneous with the row, because even a small lead can decide an
// election. That does not apply to a cluster whose status is polled, where the order is unknown.
func (a *arranger) canShare(last *Row, c *cell) bool {
	if last.Kind != EventRow || last.Label != (Label{}) {
		return false
	}
	isDecisive := hasStrongPhrase(Note{Phrases: c.phrases}) ||
		(!c.isPoint() && slices.ContainsFunc(last.Notes, hasStrongPhrase))
	if isDecisive && a.header.Caps&trace.Looked == 0 {
		return isSameMoment(c.event.at, a.lastRowAt)
	}
	return c.event.at-a.lastRowAt < maxReactionTime
}

func hasStrongPhrase(n Note) bool {
	return slices.ContainsFunc(n.Phrases, func(p Phrase) bool { return p.Tone == Strong })
}

// fillRow puts a cell into a row, with its box, its arrows and the ends of its bars.
func (a *arranger) fillRow(row int, c *cell) {
	c.row, c.isPlaced = row, true
	if len(c.phrases) > 0 {
		a.d.Rows[row].Notes = append(a.d.Rows[row].Notes, Note{c.lifeline, c.phrases, c.emphasis})
	}
	for _, s := range c.notes {
		a.beginBar(s.begins, row)
		a.endBar(s.ends, row)
	}
	for _, m := range c.outgoing {
		if m.kind == Call {
			a.beginBar(m.request, row)
		}
	}
	for _, m := range c.incoming {
		a.addArrow(m, row)
	}
}

// addArrow adds the arrow of a message that ends in a row.
func (a *arranger) addArrow(m *message, row int) {
	arrow := Arrow{Kind: m.kind, From: m.from, To: m.to, Label: a.d.Rows[row].Label,
		Tail: End{Row: row}, Head: End{Row: row}, SentAt: UnknownTime, Fate: a.fateOf(m),
		IsForwarded: m.isForwarded}
	if m.tail != never {
		arrow.SentAt = m.sentAt
	}
	if source := a.sources[m]; source != nil {
		if !source.isPlaced {
			a.fillRow(row, source)
		}
		arrow.Tail = End{source.row, m.tail, true}
		if m.tail == never {
			arrow.Tail.Ordinal = m.trigger.drawnFrom // the event of the refusal; see arranger.end
		}
	}
	if m.head < a.Until {
		arrow.Head = End{row, m.head, true}
		if m.kind == Response {
			a.endBar(m.request, row)
		}
	}
	a.d.Arrows = append(a.d.Arrows, arrow)
}
