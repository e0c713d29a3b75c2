package scene

import (
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// drawTally draws one dot per voter at the right end of r. Agreement fills the dots from the left,
// and refusals cross them out from the right. The dots that a majority needs have a strong outline.
// If the dots do not fit, it draws a bar. If pre is true, it counts pre-votes, which have their
// own mark.
func (b *pen) drawTally(c narration.Tally, r rect, pre bool, ink theme.Color) {
	if c.Of == 0 || r.hw < 7 || (r.hw < 12 && !b.p.lay.round()) {
		return
	}

	pitch := min(2*r.hw/float32(c.Of), 13)
	r = r.part(1-pitch*float32(c.Of)/(2*r.hw), 1)
	if pitch < 7 {
		b.mark(markTallyBar, r)
		b.drawTallyBar(c, r, ink)
		return
	}

	kind, faint := markTally, ink.Alpha(0.3)
	if pre {
		kind = markPreVote
	}
	b.mark(kind, r)
	for i := range c.Of {
		switch x, radius := r.left()+pitch*(float32(i)+0.5), 0.41*pitch; {
		case i < c.Yes && pre:
			b.drawMark(markPreVote, x, r.y, 1.15*radius, ink)
		case i < c.Yes && i >= c.Needs && c.Needs > 0: // a vote or copy beyond the majority
			b.disc(x, r.y, radius, ink.Alpha(0.45))
		case i < c.Yes:
			b.disc(x, r.y, radius, ink)
		case i >= c.Of-c.No && pitch < 11: // too small for a ring around the cross
			b.cross(x, r.y, 0.85*radius, 1.7, ink)
		case i >= c.Of-c.No:
			b.ring(x, r.y, radius, 1, ink) // a bare cross is a dropped message
			b.cross(x, r.y, 0.65*radius, 1.3, ink)
		case i < c.Needs:
			b.ring(x, r.y, radius, 1.4, ink)
		default:
			b.ring(x, r.y, radius, 1.2, faint)
		}
	}
}

// drawTallyBar draws a tally as a bar, with a line at the majority.
func (b *pen) drawTallyBar(c narration.Tally, r rect, ink theme.Color) {
	r.hh = 2.5
	b.fillRect(r, 1, ink.Alpha(0.3))
	b.fillRect(r.part(0, float32(c.Yes)/float32(c.Of)), 0, ink)
	x := mix(r.left(), r.right(), float32(c.Needs)/float32(c.Of))
	b.line(x, r.y-5, x, r.y+5, 1.5, ink)
}
