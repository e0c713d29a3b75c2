package sequencesvg

// This file paints the rows: first the lifelines and bars, then the arrows, and last the boxes and
// texts.

import (
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
)

// The widths of lifelines and of the clients' bars.
const (
	plainWidth    = 1
	followerWidth = 4
	leaderWidth   = 8
	barWidth      = 7
)

func (g *drawing) drawBody(w *writer) (height int) {
	for i := range g.d.Lifelines {
		g.drawLifeline(w, &g.d.Lifelines[i])
	}
	for _, bar := range g.d.Bars {
		top, bottom := g.rowY(bar.From), g.rowY(bar.To)
		if bar.From >= 0 && len(g.rows[bar.From].ending) > 0 {
			top = g.rows[bar.From].track
		}
		w.rect(g.barX(bar)-barWidth/2, top, barWidth, bottom-top, 2).
			set("fill", g.theme.Card.CSS()).set("stroke", g.theme.Ink3.CSS()).end().line()
	}
	for i := range g.rows {
		g.drawBand(w, i)
	}
	g.drawArrows(w)
	for i := range g.rows {
		g.drawRow(w, i)
	}
	g.drawMeasurements(w)
	g.drawSections(w)
	return g.height
}

// rowY returns the y coordinate of a row's events. For a row above or below the diagram, it is the
// edge of the picture.
func (g *drawing) rowY(row int) int {
	switch {
	case row < 0:
		return 0
	case row >= len(g.rows):
		return g.height
	}
	return g.rows[row].y
}

func (g *drawing) drawLifeline(w *writer, l *sequence.Lifeline) {
	x := g.columns[l.ID].x
	if len(l.Spans) == 0 {
		w.path(x, 0, x, g.height).set("stroke", g.theme.Link.CSS()).end().line()
	}
	for i, span := range l.Spans {
		bottom := g.height
		if i+1 < len(l.Spans) {
			bottom = g.rowY(l.Spans[i+1].Row)
		}
		color, solid := g.theme.Fills(span.Term)
		width := followerWidth
		switch {
		case span.Health == sequence.Down || span.Health == sequence.Unknown:
			color, width = g.theme.Link, plainWidth
		case span.Role == raft.Leader:
			color, width = solid, leaderWidth
		}
		w.path(x, g.rowY(span.Row), x, bottom).set("stroke", color.CSS()).
			number("stroke-width", width)
		if span.Health == sequence.Paused || span.Health == sequence.Unknown {
			w.set("stroke-dasharray", "4 3")
		}
		w.end().line()
	}
}

// barX returns the middle of a bar. Further lanes lie away from the servers.
func (g *drawing) barX(bar sequence.Bar) int {
	lanes := 1
	for _, other := range g.d.Bars {
		lanes = max(lanes, other.Lane)
	}
	offset := min(bar.Lane*(barWidth+1), bar.Lane*(g.boxWidth(bar.Lifeline)-barWidth)/2/lanes)
	if bar.Lifeline == g.d.Lifelines[0].ID {
		return g.columns[bar.Lifeline].x - offset
	}
	return g.columns[bar.Lifeline].x + offset
}

func (g *drawing) drawRow(w *writer, row int) {
	l := &g.rows[row]
	g.drawTexts(w, l.margin, row)
	g.drawTexts(w, l.remarks, row)
	if opens := g.d.Rows[row].Fold.Opens; opens.From < opens.To && !w.isStatic {
		g.drawFold(w, row)
	} else {
		g.drawTexts(w, l.label, row)
	}
	for i := range l.boxes {
		g.drawBox(w, &l.boxes[i], row)
	}
}

// clearBehind hides the lifelines and bars that would run through lines of text.
func (g *drawing) clearBehind(w *writer, lines []textLine) {
	for _, line := range lines {
		text := interval{line.left() - 2, line.left() + line.width + 2}
		for _, lifeline := range g.d.Lifelines {
			c, reach := g.columns[lifeline.ID], leaderWidth/2+1
			if isClient(lifeline.ID) { // its bars lie side by side
				reach = c.width / 2
			}
			covered := interval{c.x - reach, c.x + reach}
			if covered.intersect(text).width() <= 0 {
				continue
			}
			if isClient(lifeline.ID) {
				covered = covered.intersect(text)
			}
			g.drawBackdrop(w, rectangle{covered, line.top, line.top + lineHeight})
		}
	}
}

func (g *drawing) drawBackdrop(w *writer, r rectangle) {
	w.rect(r.left, r.top, r.width(), r.bottom-r.top, 0).set("class", "backdrop").
		set("fill", g.theme.Card.CSS()).end().line()
}
