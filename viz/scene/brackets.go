package scene

import (
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// The space for the brackets, in units. Wide lanes have the labels beside them, and narrow
// lanes above them.
const (
	wideGutter   = 176
	narrowGutter = 20
	gutterLabels = 30
)

// drawElectorates draws a bracket for each list of voters. It has a dot at each voter, which is
// filled once the voter is counted.
func (b *pen) drawElectorates() {
	l := &b.p.lay
	if l.gutter == 0 {
		return
	}

	all, count := b.say.Electorates()
	lane, pitch := b.p.places[0].box, min(l.gutter/2, 17)
	for which := range count {
		e, x := &all[which], lane.left()-pitch*(float32(which)+0.9)
		places := b.p.members(e.Voters)
		if len(places) == 0 {
			continue
		}

		top, bottom := b.p.places[places[0]].Y, b.p.places[places[len(places)-1]].Y
		y := lane.top() - (rulerHeight + 7 + 15*float32(which))
		if l.gutter > narrowGutter {
			y = b.labelBracket(e, x, [...]float32{top + l.dy/2, bottom - l.dy/2}[which])
		} else {
			text, size := b.fit(2*lane.hw, theme.TextSmall, true,
				b.say.Join(e.Name, b.say.CountText(e)))
			b.stroke(x, y, lane.left()-2, y, 1.6, b.t.Ink)
			b.bold(lane.left()+2, y, size, FromLeft, b.t.Ink, text)
			b.reserve(rect{lane.x, y, lane.hw, 7})
		}

		b.stroke(x, min(top, y), x, max(bottom, y), 1.6, b.t.Ink)
		for _, i := range places {
			pl, radius := &b.p.places[i], 0.4*pitch
			b.mark(markTally, rect{x, pl.Y, radius, radius})
			b.disc(x, pl.Y, radius, b.t.Ink)
			if !e.Agrees(pl.ID) {
				b.disc(x, pl.Y, radius-1.5, b.t.Card)
			}
		}
	}
}

// labelBracket names and counts a list of voters to the left of its bracket, which is at x. It
// returns the height of the label, which is near y.
func (b *pen) labelBracket(e *narration.Electorate, x, y float32) float32 {
	r := rectAt(b.p.places[0].box.left()-(wideGutter+8), y-22, wideGutter-36, 44)
	for !b.vacant(r.grown(2)) && r.y < y+120 {
		r.y += 8
	}
	b.reserve(r)
	b.line(r.right(), r.y, x, r.y, 1.6, b.t.Ink)
	b.fillRect(r, 8, b.t.Card)
	b.outlineRect(r, 8, 1.2, b.t.Ink)
	b.writeTwoLines(r.grown(-8), e.Name, b.say.CountText(e))
	return r.y
}
