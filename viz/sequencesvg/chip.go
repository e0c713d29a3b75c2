package sequencesvg

// This file draws log entries as chips, in the same way as the stage: outlined until they are
// saved, then pale, and solid once they are committed.

import "github.com/raftarium/raftarium/internal/explain/sequence"

const (
	chipHeight = 17
	chipGap    = 2
)

// chips returns at most count entries as runs. If that or the width is not enough for all of them,
// an ellipsis replaces those before the last one.
func (g *drawing) chips(entries []sequence.Entry, count, width int, events []uint64) (runs []run) {
	last := len(entries) - 1
	for leading := min(last, count-1); leading >= 0; leading-- {
		runs = runs[:0]
		for i := range entries {
			if i >= leading && i < last {
				continue
			}
			if n := len(runs); n > 0 && runs[n-1].entry.Index+1 != entries[i].Index {
				runs = append(runs, run{text: "…", color: g.theme.Ink2})
			}
			runs = append(runs, g.chip(entries[i], events))
		}
		// An ellipsis for a single entry would save no space.
		if leading <= 1 || last <= 2 || (len(runs) <= count && g.runsWidth(runs) <= width) {
			break
		}
	}
	return runs
}

func (g *drawing) chip(e sequence.Entry, events []uint64) run {
	return run{text: g.Labels.Span(e.Index, e.Index), entry: &e, events: events}
}

// drawChip draws a chip that starts at x, in a line of text.
func (g *drawing) drawChip(w *writer, r run, x int, l *textLine, row int) {
	pale, solid := g.theme.Fills(r.entry.Term)
	fill := g.theme.Card
	r.color = g.theme.Ink
	switch r.entry.State {
	case sequence.Saved:
		fill = pale
	case sequence.Committed:
		fill, r.color = solid, g.theme.OnSolid
	}
	width, top := g.runWidth(&r), l.top+(l.height()-chipHeight)/2
	w.open("g").item(row, r.events).begin()
	w.rect(x, top, width, chipHeight, 3).set("fill", fill.CSS()).set("stroke", solid.CSS()).end()
	if r.entry.Deleted { // the stroke is interrupted, so that the index stays legible
		const length = 6
		lowerLeft := point{x - 1, top + chipHeight + 1}
		upperRight := point{x + width + 1 - length, top - 1 + length}
		for _, from := range []point{lowerLeft, upperRight} {
			w.path(from.x, from.y, from.x+length, from.y-length).set("stroke", r.color.CSS()).
				number("stroke-width", 2).end()
		}
	}
	r.events = nil
	g.drawRuns(w, []run{r}, point{x + width/2, l.baseline()}, anchorMiddle, row)
	w.close("g")
}
