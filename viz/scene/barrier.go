package scene

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft/trace"
)

// A cut drops a message at a time that does not depend on where its line is drawn. So the picture
// stops such a message at the line, where it waits until it is dropped. A message that was too far
// along when the link was cut still arrives, and is drawn only beyond the line.

// cutEffect is what the cut of a link does to a message.
type cutEffect uint8

const (
	notCut cutEffect = iota
	stoppedByCut
	pastCut
)

// barrier is the place at which a course meets a cut. The cut counts as a straight line there.
type barrier struct {
	effect cutEffect
	part   float32 // the fraction of the course
	at     Point
	nx, ny float32 // the unit normal of the line, which points away from the sender
	slope  float32 // the cosine of the angle between the normal and the course
}

// barrierGap is the distance between a message and the cut that stops it, in units.
const barrierGap = 3

// cutEffectOn returns what a cut does to a message between two places.
//
// The simulator drops a message halfway if it is sent on a cut link. If the link is cut later, it
// drops the message when half of the link's delay is left, unless that time has passed. A message
// that is held, or is on a live cluster, has no planned arrival and is expected to be dropped.
func (b *pen) cutEffectOn(f *trace.Flight, from, to int) cutEffect {
	switch now := b.v.Now; {
	case !b.p.net.isCut(from, to):
		return notCut
	case f.Fate == trace.Arrived || (f.Fate == trace.Died && f.Why == trace.DropDown):
		return pastCut
	case f.Fate == trace.Died || f.Held || f.Due <= f.SentAt,
		now <= (max(f.SentAt, f.Begun)+f.Due)/2,
		now <= f.Due-facts.Link(b.s, f.Message.From, f.Message.To).Delay/2:
		return stoppedByCut
	}
	return pastCut
}

// addCut records on the course between two places where a cut has an effect on a message.
func (b *pen) addCut(c *course, effect cutEffect, from, to int) {
	if effect != notCut {
		c.cut = b.barrierOn(c, from, to)
		c.cut.effect = effect
	}
}

// barrierOn returns where the course between two places meets the cut of their link.
func (b *pen) barrierOn(c *course, from, to int) barrier {
	w := &b.p.net
	if !w.apart(from, to) {
		return c.across(b.cutAt(from, to) - b.handleRadius()/c.length)
	}
	// The search is too slow to repeat for every message of a large cluster in every frame.
	known := &b.p.crossings[from*w.n+to]
	if x, y := c.at(c.length / 2); known.middle != (Point{x, y}) {
		*known = knownCrossing{Point{x, y}, b.p.firstCrossing(c, &b.p.places[from])}
	}
	return known.barrier
}

// knownCrossing is a result of firstCrossing, for the course with the given middle.
type knownCrossing struct {
	middle Point
	barrier
}

// firstCrossing returns where a course first meets the line of a partition. The line may also
// pass behind the sender's card, where the course starts, or behind the receiver's.
func (p *Picture) firstCrossing(c *course, sender *Place) barrier {
	steps, piece := c.pieces(), segment{from: Point{sender.X, sender.Y}}
	piece.to.X, piece.to.Y = c.at(0)
	if _, _, ok := piece.firstCrossing(p.rifts); ok {
		return c.across(0)
	}
	for i := range steps {
		piece.from = piece.to
		piece.to.X, piece.to.Y = c.at(c.length * float32(i+1) / float32(steps))
		if t, line, ok := piece.firstCrossing(p.rifts); ok {
			w := c.across((float32(i) + t) / float32(steps))
			dx, dy, _ := direction(line.from.X, line.from.Y, line.to.X, line.to.Y)
			w.slope = w.nx*dy - w.ny*dx
			if w.slope < 0 {
				w.slope, dx, dy = -w.slope, -dx, -dy
			}
			w.nx, w.ny = dy, -dx
			return w
		}
	}
	return c.across(1)
}

// firstCrossing returns the fraction of s at which it first crosses one of the lines, and the piece
// of the line that it crosses.
func (s segment) firstCrossing(lines [][]Point) (first float32, piece segment, found bool) {
	for _, pts := range lines {
		for j := 1; j < len(pts); j++ {
			if t, ok := meets(s.from, s.to, pts[j-1], pts[j]); ok && (!found || t < first) {
				first, piece, found = t, segment{pts[j-1], pts[j]}, true
			}
		}
	}
	return first, piece, found
}

// across returns a barrier at a right angle to the course, at the fraction t of it.
func (c *course) across(t float32) barrier {
	near := c.near(t)
	x, y := c.at(c.length * t)
	return barrier{part: t, at: Point{x, y}, nx: near.dx, ny: near.dy, slope: 1}
}

// beyond returns how far an area reaches beyond the line. It is negative if there is a gap.
func (w *barrier) beyond(r rect) float32 {
	return (r.x-w.at.X)*w.nx + (r.y-w.at.Y)*w.ny + abs(w.nx)*r.hw + abs(w.ny)*r.hh
}

// limit returns the fraction of a course that is nearest to t, and at which a message of the given
// size is on its side of the cut. The result is negative if the cut is too close to the sender.
func (c *course) limit(t float32, size rect) float32 {
	w := &c.cut
	if w.effect == notCut {
		return t
	}
	size.x, size.y = w.at.X, w.at.Y
	margin := w.beyond(size) / max(w.slope, 0.25) / c.length
	if w.effect == pastCut {
		return clamp(w.part+margin, t, 1)
	}
	return min(t, w.part-margin)
}

// cramped reports whether the cut that stops a message is too close to its sender to draw it.
func (b *pen) cramped(c *course) bool {
	return c.cut.effect == stoppedByCut && c.limit(1, rect{}.grown(iconRadius)) < 0
}

// limitIcon is limit for the icon of a message, which does not leave its course.
func (b *pen) limitIcon(c *course, t float32) float32 {
	if c.cut.effect == notCut {
		return t
	}
	return max(c.limit(t, rect{}.grown(iconRadius+barrierGap)), 0)
}

// overshoots reports whether a message in the area r would be on or beyond the cut that stops it.
func (b *pen) overshoots(c *course, r rect) bool {
	if c.cut.effect != stoppedByCut {
		return false
	}
	if c.cut.beyond(r) > 0 || b.p.onPartition(r) {
		return true
	}
	// The line may curve, and has gaps where it is not drawn.
	for _, q := range [...]Point{{r.left(), r.top()}, {r.right(), r.top()}, {r.left(), r.bottom()},
		{r.right(), r.bottom()}} {
		if _, _, crosses := (segment{Point{c.x, c.y}, q}).firstCrossing(b.p.rifts); crosses {
			return true
		}
	}
	return false
}
