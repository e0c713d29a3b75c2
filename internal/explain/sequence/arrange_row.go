package sequence

// This file assigns rows to cells.
//
// A cell must be below the previous cell of its lifeline, and below the cells that its messages
// leave. The cells of a line share a row where those two rules allow it. If two broadcasts reach
// their receivers in different orders, one of them is split over several rows.

import (
	"cmp"
	"slices"
)

// placement is the progress of a cell in the depth-first search of placeCell.
type placement uint8

const (
	unplaced placement = iota
	placing            // the cells that must be above it are being placed
	placed
)

// flush assigns rows to all pending cells. No later step can be placed above them.
func (a *arranger) flush() {
	slices.SortStableFunc(a.pending, func(x, y *cell) int {
		return cmp.Compare(x.event.at, y.event.at)
	})
	for _, c := range a.pending {
		// Place points and undelivered messages last, so that they can share the row in which the
		// messages of their line arrive.
		if !c.isPoint() && (c.isOnLifeline() || c.line.firstArrival == nil) {
			a.placeCell(c)
		}
	}
	for _, c := range a.pending {
		a.placeCell(c)
	}
	a.pending = a.pending[:0]
	clear(a.lines)
	a.addSpans()
}

// placeCell assigns a row to a cell, and to as many other cells of its line as possible.
func (a *arranger) placeCell(c *cell) {
	if c.placement == unplaced && c.isPoint() {
		// If its message can arrive first, that line needs no detour around the sender's next cell.
		// A box is not moved up for that, because the margin would then misstate the later times.
		target := a.targets[c.outgoing[0]]
		if target != nil && target.event.at-c.event.at <= maxLineSpread &&
			(len(target.notes) == 0 || a.isExcerpt) &&
			!a.isBlocked(target, map[*cell]bool{}) {
			a.placeCell(target)
		}
	}
	if c.placement != unplaced {
		return
	}
	a.placePredecessors(c)
	if c.line == nil {
		a.fillRow(a.rowWithoutLine(c), c)
		return
	}
	cells, first := []*cell{c}, c
	for _, other := range c.line.cells {
		if other.placement != unplaced || a.isBlocked(other, map[*cell]bool{}) {
			continue
		}
		a.placePredecessors(other)
		cells = append(cells, other)
		if other.isOnLifeline() && other.event.at < first.event.at {
			first = other
		}
	}
	row := a.addRow(EventRow, first.event.ordinal, first.event.at, c.line.label)
	for _, member := range cells {
		a.fillRow(row, member)
	}
}

// predecessors returns the cells that must be in rows above c.
func (a *arranger) predecessors(c *cell) (cells []*cell) {
	if c.isOnLifeline() {
		cells = append(cells, c.previous)
	}
	for _, m := range c.incoming {
		switch source := a.sources[m]; {
		case source == nil:
		case source.isPoint() && source.placement == unplaced: // it can be in the row of c
			cells = append(cells, source.previous)
		default:
			cells = append(cells, source)
		}
	}
	return cells
}

func (a *arranger) placePredecessors(c *cell) {
	c.placement = placing
	for _, above := range a.predecessors(c) {
		a.placeCell(above)
	}
}

// isBlocked reports whether c must be below a cell that is still waiting for its own row.
func (a *arranger) isBlocked(c *cell, visited map[*cell]bool) bool {
	if c.placement != unplaced || visited[c] {
		return c.placement == placing
	}
	if c.isPoint() { // it is about to share the row in which its message ends
		if target := a.targets[c.outgoing[0]]; target != nil && target.placement == placing {
			return true
		}
	}
	visited[c] = true
	return slices.ContainsFunc(a.predecessors(c), func(above *cell) bool {
		return a.isBlocked(above, visited)
	})
}

// rowWithoutLine returns a row for a cell in which no message ends. Such cells share a row if they
// are close in time.
func (a *arranger) rowWithoutLine(c *cell) int {
	if last := len(a.d.Rows) - 1; last > c.previous.row {
		r := &a.d.Rows[last]
		if r.Kind == EventRow && r.Label == (Label{}) && c.event.at-a.lastRowAt <= maxReactionTime {
			return last
		}
	}
	return a.addRow(EventRow, c.event.ordinal, c.event.at, Label{})
}

// fillRow puts a cell into a row, with its box, its arrows and the ends of its bars.
func (a *arranger) fillRow(row int, c *cell) {
	c.row, c.placement = row, placed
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
		if source.placement != placed {
			a.fillRow(row, source)
		}
		arrow.Tail = End{source.row, m.tail, true}
	}
	if m.head < a.Until {
		arrow.Head = End{row, m.head, true}
		if m.kind == Response {
			a.endBar(m.request, row)
		}
	}
	a.d.Arrows = append(a.d.Arrows, arrow)
}
