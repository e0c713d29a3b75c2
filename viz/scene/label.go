package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// This file finds space for labels. A label needs a vacant area, and also stays off the line of a
// partition and off the lanes, because on a lane it would seem to be about that server. If there is
// no such area, the label is left out.

// onPartition reports whether the line of a partition passes through an area.
func (p *Picture) onPartition(r rect) bool {
	r = r.grown(1.2 * p.lay.spread)
	for i := range p.scars {
		pts := p.scars[i].pts
		for j := 1; j < len(pts); j++ {
			a, z := pts[j-1], pts[j]
			piece := rect{(a.X + z.X) / 2, (a.Y + z.Y) / 2, abs(a.X-z.X) / 2, abs(a.Y-z.Y) / 2}
			if r.touches(piece) {
				return true
			}
		}
	}
	return false
}

// onLane reports whether an area overlaps a lane, other than those of the given servers.
func (p *Picture) onLane(r rect, except ...raft.NodeID) bool {
	for i := 0; i < len(p.places) && p.lay.style == lanes; i++ {
		if pl := &p.places[i]; r.grown(-0.1).touches(pl.box) && !slices.Contains(except, pl.ID) {
			return true
		}
	}
	return false
}

// clearFor reports whether a label in the area r would be off the line of a partition, and off the
// lanes other than those of the given servers.
func (p *Picture) clearFor(r rect, about ...raft.NodeID) bool {
	return !p.onLane(r, about...) && !p.onPartition(r)
}

// placeLabel moves r by at most maxShift to a vacant position that is allowed, and returns false if
// it finds none. Among lanes, it tries the heights at which a label is in a lane or next to one,
// because the gap between two lanes may be no higher than the label.
func (b *pen) placeLabel(r rect, maxShift float32, allowed func(rect) bool) (rect, bool) {
	if b.p.lay.style != lanes {
		return b.nearestAllowed(r, maxShift, allowed)
	}
	s := search{from: r, best: r, least: maxShift + 1}
	b.searchRow(&s, 0, allowed)
	margin := clamp((b.p.lay.causeHeight+1)/2-r.hh, 0, 1.5)
	for i := range b.p.places {
		lane := b.p.places[i].box
		for _, side := range [...]float32{1, -1, 0} {
			b.searchRow(&s, lane.y+side*(lane.hh+margin+r.hh)-r.y, allowed)
		}
	}
	return s.best, s.least <= maxShift
}

// caption writes small text near a point, on a background that hides the links. It returns false
// if there is no space within maxShift units.
func (b *pen) caption(x, y, maxShift float32, c theme.Color, text string) bool {
	return b.captionIf(x, y, maxShift, c, text, func(r rect) bool { return b.p.clearFor(r) })
}

// captionIf is like caption, but allowed decides which vacant areas may be used.
func (b *pen) captionIf(x, y, maxShift float32, c theme.Color, text string,
	allowed func(rect) bool) bool {
	r := rect{x, y, b.width(text, theme.TextSmall, false)/2 + 4, 8}
	r, ok := b.placeLabel(r, maxShift, allowed)
	if ok {
		b.reserve(r)
		b.fillRect(r, 5, b.t.Stage.Alpha(float32(c.A)/255))
		b.text(r.x, r.y, theme.TextSmall, Centred, c, text)
	}
	return ok
}
