package scene

import (
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// drawMark draws the icon of a mark within a circle of radius r. Marks that are not icons, such as
// entries, are drawn in miniature.
func (b *pen) drawMark(m mark, x, y, r float32, ink theme.Color) {
	box := rect{x, y, 1.1 * r, 0.85 * r}
	switch m {
	case markInMemory:
		b.fillEntry(box, cell{term: 1})
	case markYours:
		b.person(x, y, 0.7)
	case markLearner:
		b.drawLearnerBadge(rect{x, y, 0.9 * r, 0.9 * r})
	case markSkipped:
		b.fillEntry(box, cell{term: 1, skipped: true})
		b.line(x-0.8*r, y+0.4*r, x+0.8*r, y-0.4*r, 1.5, ink)
	case markSaved, markStored:
		b.fillEntry(box, cell{term: 1, saved: 1})
	case markCommitted:
		b.fillEntry(box, cell{term: 1, saved: 1, committed: 1})
		b.tick(x, y, 0.6*r, 1.5, b.t.OnSolid)
	case markBlocked:
		b.arrow(x-r, y, x+r, y, ink)
		b.line(x+r, y-r, x+r, y+r, 1.5, ink)
	case markEmpty, markInternal:
		b.fillEntry(rect{x, y, 0.7 * r, r}, cell{term: 1, saved: 1, committed: 1})
		b.line(x-0.35*r, y, x+0.35*r, y, 1.5, b.t.OnSolid)
	case markTerm:
		b.disc(x-0.5*r, y, 0.7*r, b.t.Solid[0])
		b.disc(x+0.5*r, y, 0.7*r, b.t.Solid[1])
	case markFold:
		b.fillRect(box, 2, b.t.Solid[0])
		for _, dot := range [...]float32{-0.55 * r, 0, 0.55 * r} {
			b.disc(x+dot, y+0.3*r, 1, b.t.OnSolid)
		}
	case markLost:
		b.drawLostEntry(box, "")
	case markSnapshot:
		b.box(x, y, 1.1*r, 0.9*r, 2, 0, b.t.Ink2)
		if b.wordlessMarks.has(markSnapshot) {
			b.camera(x, y, 0.75*r)
		}
	case markTermStrip:
		for i := range 3 {
			b.box(x+0.75*r*float32(i-1), y, 0.33*r, stripHeight/2.0, 1, 0, b.t.Solid[i])
		}
	case markTermOnly:
		b.fillEntry(rect{x, y, 0.8 * r, 1.1 * r}, cell{term: 2, saved: 1})
		b.bold(x, y, theme.TextSmall, Centred, b.t.Ink, "2")
	case markUnknown:
		b.fillRect(box, 2, b.t.Fog)
	case markCompared:
		b.stroke(x-r, y+0.5*r, x+r, y+0.5*r, 2.6, ink)
	case markTimer, markLease:
		b.drawCountdown(m, rect{x, y, r, r}, 2.4, 2.0/3, ink)
	case markCrown:
		b.crown(x, y, r/10, 0, ink)
	case markTally:
		b.disc(x-0.6*r, y, 0.52*r, ink)
		b.ring(x+0.6*r, y, 0.52*r, 1.2, ink)
	case markTallyBar:
		b.drawTallyBar(narration.Tally{Yes: 2, Needs: 3, Of: 5}, box, ink)
	case markNoConnection:
		b.disc(x, y, r, ink) // a plain cross is a dropped message
		b.cross(x, y, 0.42*r, 2, b.t.Card)
	case markCut:
		b.scissors(x, y, r, ink)
	default:
		b.drawMessageMark(m, x, y, r, ink)
	}
}

// drawMessageMark is drawMark for the marks of messages.
func (b *pen) drawMessageMark(m mark, x, y, r float32, ink theme.Color) {
	switch m {
	case markHeartbeat:
		b.heart(x, y, r, ink)
	case markVoteRequest:
		b.disc(x, y, r, ink)
		b.bold(x, y, theme.TextSmall, Centred, b.t.OnSolid, "?")
	case markVote, markAcknowledgement:
		b.drawToken(m, rect{x, y, r, r}, 0, ink)
	case markPreVote:
		b.triangle(x, y, r, Point{0, -1}, ink)
	case markClient:
		b.polygon(x, y, r, ink, Point{0, -1}, Point{1, 0}, Point{0, 1}, Point{-1, 0})
	case markTransfer:
		b.polygon(x, y, r/8, ink, Point{1.8, -9}, Point{-5.6, 1.6}, Point{-0.7, 1.6},
			Point{-1.8, 9},
			Point{5.6, -1.6}, Point{0.7, -1.6})
	case markRead:
		b.polygon(x, y, r/7, ink, Point{-8.5, 0}, Point{-4.5, -3.8}, Point{0, -5}, Point{4.5, -3.8},
			Point{8.5, 0}, Point{4.5, 3.8}, Point{0, 5}, Point{-4.5, 3.8})
		b.disc(x, y, 0.35*r, b.t.Card)
	case markReply: // a pale dot, because a ring would look like a vote
		b.disc(x, y, 0.4*r, ink.Alpha(0.45))
	case markRefusal:
		b.disc(x, y, 0.9*r, b.t.Card)
		b.ring(x, y, 0.9*r, 1.5, ink)
		b.cross(x, y, 0.45*r, 1.5, ink)
	case markDropped:
		b.cross(x, y, 0.8*r, 2, ink)
	default:
		b.disc(x, y, 0.6*r, ink)
	}
}

// triangle draws the hollow mark of a pre-vote, pointing along a unit vector.
func (b *pen) triangle(x, y, r float32, heading Point, ink theme.Color) {
	fill := func(r float32, c theme.Color) {
		first := b.begin()
		b.turned(x, y, r*heading.X, r*heading.Y, Point{1.1, 0}, Point{-0.7, 0.9}, Point{-0.7, -0.9})
		b.end(first, Shape{Kind: Poly, X: x, Y: y, Color: c})
	}
	fill(r, ink)
	fill(0.55*r, b.t.Card)
}

// polygon fills a polygon whose points are given around the origin.
func (b *pen) polygon(x, y, scale float32, c theme.Color, pts ...Point) {
	first := b.begin()
	b.turned(x, y, scale, 0, pts...)
	b.end(first, Shape{Kind: Poly, X: x, Y: y, Color: c})
}

// heartOutline is the shape of a heartbeat, within a circle of radius 1.
var heartOutline = [...]Point{{0, -0.5}, {0.22, -0.8}, {0.52, -0.9}, {0.83, -0.76}, {1, -0.42},
	{0.93, -0.02}, {0.6, 0.42}, {0, 0.98}, {-0.6, 0.42}, {-0.93, -0.02}, {-1, -0.42},
	{-0.83, -0.76}, {-0.52, -0.9}, {-0.22, -0.8}}

func (b *pen) heart(x, y, r float32, c theme.Color) { b.polygon(x, y, r, c, heartOutline[:]...) }

// crown draws a crown that is about 20 times scale wide, and is rotated by tilt radians.
func (b *pen) crown(x, y, scale, tilt float32, c theme.Color) {
	sin, cos := sincos(tilt)
	first := b.begin()
	b.turned(x, y, scale*cos, scale*sin, Point{-9, 6.5}, Point{-10.6, -4}, Point{-5, 0.6},
		Point{0, -7},
		Point{5, 0.6}, Point{10.6, -4}, Point{9, 6.5})
	b.end(first, Shape{Kind: Poly, X: x - 3.5*scale*sin, Y: y + 3.5*scale*cos, Color: c})
}

// camera draws the icon of a snapshot on its grey block. r is half its width.
func (b *pen) camera(x, y, r float32) {
	b.box(x, y-0.55*r, 0.4*r, 0.25*r, 1, 0, b.t.Card)
	b.box(x, y+0.1*r, r, 0.65*r, 1.5, 0, b.t.Card)
	b.ring(x, y+0.1*r, 0.45*r, 0.2*r, b.t.Ink2)
}

// person draws a head and shoulders.
func (b *pen) person(x, y, scale float32) {
	b.disc(x, y-4.5*scale, 4.2*scale, b.t.Ink)
	b.polygon(x, y+5*scale, 0.78*scale, b.t.Ink, Point{-10, 4}, Point{-9.2, -0.4},
		Point{-6.8, -3.6}, Point{-3.6, -5.4}, Point{0, -6}, Point{3.6, -5.4}, Point{6.8, -3.6},
		Point{9.2, -0.4}, Point{10, 4})
}

func (b *pen) scissors(x, y, r float32, c theme.Color) {
	for _, side := range [...]float32{-r, r} {
		b.ring(x-0.6*r, y+0.55*side, 0.42*r, 0.18*r, c)
		b.stroke(x-0.35*r, y+0.35*side, x+0.95*r, y-0.55*side, 0.2*r, c)
	}
}

// pauseSign marks a message that is held, or a server that is paused.
func (b *pen) pauseSign(x, y float32) {
	b.disc(x, y, 8, b.t.Card)
	b.ring(x, y, 8, 1.4, b.t.Ink2)
	b.line(x-2, y-3.5, x-2, y+3.5, 2, b.t.Ink)
	b.line(x+2, y-3.5, x+2, y+3.5, 2, b.t.Ink)
}

// arrow draws a line with an arrowhead at its second point.
func (b *pen) arrow(x, y, x2, y2 float32, c theme.Color) {
	dx, dy, _ := direction(x, y, x2, y2)
	b.line(x, y, x2-dx*6, y2-dy*6, 1.8, c)
	first := b.begin()
	b.turned(x2, y2, dx, dy, Point{}, Point{-9, -5.5}, Point{-9, 5.5})
	b.end(first, Shape{Kind: Poly, X: x2 - dx*6, Y: y2 - dy*6, Color: c})
}
