package sequencesvg

// This file draws what only excerpts have: numbered sections and measurements.
// Their margin has the sections' numbers and the measurements' brackets instead of times.

import (
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/viz/theme"
)

const (
	numberWidth = 18 // of the column with the sections' numbers
	bracketLane = 6  // between the brackets of two measurements that overlap
)

func (g *drawing) excerptMargin() int {
	lanes := 0
	for i := range g.d.Measurements {
		lanes = max(lanes, g.laneOf(i)+1)
	}
	return numberWidth + lanes*bracketLane
}

// laneOf returns the column of measurement i's bracket, to the right of all earlier brackets that
// it overlaps.
func (g *drawing) laneOf(i int) (lane int) {
	for k, earlier := range g.d.Measurements[:i] {
		if earlier.Last >= g.d.Measurements[i].First {
			lane = max(lane, g.laneOf(k)+1)
		}
	}
	return lane
}

// layOutMeasurements places the labels of the measurements that end in a row. They go above the
// row, and so inside their brackets. It returns the top of the row's own content.
func (g *drawing) layOutMeasurements(row int) int {
	l := &g.rows[row]
	top := l.top
	if g.startsSection(row) { // keeps the row's texts away from the frame of the highlight
		top += rowPadding
	}
	for _, m := range g.d.Measurements {
		if m.Last != row {
			continue
		}
		text := g.Translate(m.Label) + ": " + g.Translate(sequence.Duration(m.Duration))
		runs := []run{{text: text, bold: true, color: g.theme.Accent}}
		lines := g.placeAcross(row, runs, point{g.margin, top}, rowPadding)
		l.remarks = append(l.remarks, lines...)
		top += len(lines) * lineHeight
	}
	return top
}

func (g *drawing) drawMeasurements(w *writer) {
	for i, m := range g.d.Measurements {
		x, right := numberWidth+2+g.laneOf(i)*bracketLane, g.margin+1
		top, bottom := g.rows[m.First].y, g.rows[m.Last].y
		if first := &g.rows[m.First]; len(first.ending) > 0 && len(first.boxes) == 0 {
			top = first.track
		}
		if m.First == m.Last {
			top, bottom = g.rows[m.First].top, bottom+padding
		}
		w.path(right, top, x, top, x, bottom, right, bottom).set("fill", "none").
			set("stroke", g.theme.Accent.CSS()).number("stroke-width", 2).end().line()
	}
}

// drawSections draws the number of each section, and its hidden highlight.
func (g *drawing) drawSections(w *writer) {
	for i, s := range g.d.Sections {
		if s.Last < s.First {
			continue
		}
		top := g.rows[s.First].top
		w.rect(1, top, g.Width-2, g.rows[s.Last].bottom-top, theme.RadiusSmall).
			number("data-section", i+1).set("display", "none").
			set("fill", g.theme.Accent.Alpha(0.08).CSS()).set("stroke", g.theme.Accent.CSS()).
			end().line()
		number := run{text: strconv.Itoa(i + 1), bold: true, color: g.theme.Accent}
		g.drawText(w, &textLine{runs: []run{number}, x: numberWidth/2 + 1, top: top + rowPadding,
			anchor: anchorMiddle}, -1)
		w.line()
	}
}

func (g *drawing) startsSection(row int) bool {
	return slices.ContainsFunc(g.d.Sections, func(s sequence.RowRange) bool {
		return s.First == row
	})
}

// waitText returns the text of a wait. Inside a measurement it has no duration, which would compete
// with the measured one.
func (g *drawing) waitText(row int) string {
	contains := func(m sequence.Measurement) bool { return m.First < row && row < m.Last }
	if slices.ContainsFunc(g.d.Measurements, contains) {
		return "time passes"
	}
	return sequence.Duration(g.d.Rows[row].Wait) + " later"
}
