package scene

import "github.com/raftarium/raftarium/raft/trace"

// A moving message follows its path, whatever else is there. A message at rest, because playback is
// paused or the user holds it, moves to the nearest part of its path where it covers nothing.

const (
	iconRadius = 9 // half the size of the area that a message's icon needs, in units

	// These limits bound the time that a frame spends on searching for space.
	maxRestingServers = 25
	maxIconSearches   = 40
)

// traffic is the placement of the messages that are not drawn as words.
type traffic struct {
	rest  float32 // eases from 0 during playback to 1 while it is paused
	faded float32 // eases to 1 while heartbeats are faded

	// The remaining fields are valid for one frame.
	cells     []flyingCell
	labelled  token // the token that has words
	cuts      []cutPosition
	searches  int    // the number of calls of placeIcon
	icons     []rect // the moving icons that have been drawn between lanes
	routeEnds []rect // where the visitor's routes meet their servers
	queues    []queue
	queued    int // the number of messages in all queues
}

// restOf returns how far a message has moved from its path to its resting place, from 0 to 1.
func (b *pen) restOf(f *trace.Flight) float32 {
	switch {
	case len(b.p.places) > maxRestingServers:
		return 0
	case f.Held:
		return 1
	}
	return b.p.traffic.rest
}

// vacantAlong returns the vacant area on a path that is nearest to the fraction t of it. at returns
// the area at a fraction, and whether it may be used.
func (b *pen) vacantAlong(t float32, at func(t float32) (rect, bool)) (rect, bool) {
	const steps = 24
	for try := range 2 * steps {
		if t := t - alternate(try)/steps; t >= 0 && t <= 1 {
			if r, ok := at(t); ok && b.vacant(r) {
				return r, true
			}
		}
	}
	return rect{}, false
}

// placeCell reserves an area for a cell near its position on its path. If the cell does not fit,
// it tries one with a single line of text.
func (b *pen) placeCell(c *flyingCell) (rect, bool) {
	stack := stackShift / 2 * float32(min(c.last-c.first, 2))
	// Skip the detours around the headers. A paused entry must stay on its link, because only its
	// position shows where it is going.
	path := c.path
	path.srcDoor, path.dstDoor = Point{}, Point{}

	for _, maxHeight := range [...]float32{b.p.lay.h, minTextCell + 0.1} {
		at := func(t float32) (rect, bool) {
			r := path.at(t)
			r.hw, r.hh = max(r.hw, c.path.size.hw), min(r.hh, maxHeight/2)
			whole := rect{r.x - stack, r.y - stack/2, r.hw + stack, r.hh + stack/2}
			return whole, !b.amongEntries(r, c.from) && !b.p.onPartition(whole)
		}

		r, ok := b.vacantAlong(c.t, at)
		// A cell may wait beside its path if that is too short, as it often is before a cut.
		link := &c.path.link
		mayLeave := isSnapshot(c.flight) || b.p.lay.style == cards
		if !ok && mayLeave && link.cut.effect != pastCut {
			r, _ = at(mix(0.3, 0.7, c.t))
			r, ok = b.nearestAllowed(r, 70, func(r rect) bool {
				return !b.overshoots(link, r) && !b.p.onPartition(r)
			})
		}

		if ok {
			b.reserve(r.grown(1))
			return rect{r.x + stack, r.y + stack/2, r.hw - stack, r.hh - stack/2}, true
		}
	}
	return rect{}, false
}

// amongEntries reports whether a cell in the area r would seem to be a part of a lane's log.
// The sender's whole log area counts, because a cell there would look like a duplicate entry.
func (b *pen) amongEntries(r rect, sender int) bool {
	for i := 0; i < len(b.p.places) && b.p.lay.style == lanes; i++ {
		log := b.p.places[i].log
		end := log.left() + b.p.window.width()
		if i == sender {
			end = log.right()
		}
		if abs(r.y-log.y) < log.hh && r.x < end {
			return true
		}
	}
	return false
}

// placeIcon reserves an area for an icon near the fraction t of a course, on the course or beside
// it. A message that has stopped moves only a little, and only backwards, because its position
// shows what stopped it. placeIcon returns false if there is no space.
func (b *pen) placeIcon(c *course, t, radius float32, stopped bool) (rect, bool) {
	at := func(u float32) (rect, bool) {
		x, y := c.at(c.length * u)
		r := rect{x, y, max(radius, iconRadius+1.5), radius}
		if u != b.limitIcon(c, u) {
			return r, false
		}
		if stopped {
			return r, u <= t && (t-u)*c.length < 48
		}
		return r, !b.p.onPartition(r)
	}

	preferred, _ := at(t)
	r, ok := preferred, b.vacant(preferred) && (stopped || !b.p.onPartition(preferred))
	b.p.traffic.searches++
	if !ok && b.p.traffic.searches <= maxIconSearches {
		if r, ok = b.vacantAlong(t, at); !ok && b.p.lay.style == lanes {
			r = preferred
			r.x += 2 * r.hw
			ok = b.vacant(r) && !b.p.lay.onCutTracks(r) && r.right() < b.p.lay.w
		}
	}

	if ok {
		b.reserve(r)
	}
	return r, ok
}

// iconAt returns the position and the opacity of a message's icon at the fraction t of its course.
// The opacity is 0 if there is no space for the icon.
func (b *pen) iconAt(f *trace.Flight, c *course, t float32) (x, y, alpha float32) {
	x, y = c.at(c.length * t)
	radius := float32(iconRadius)
	if b.isToken(f) {
		radius = tokenRadius
	}

	all, rest, r := &b.p.traffic, b.restOf(f), rect{x, y, 7, 7}
	if rest > 0 && b.flights-all.queued <= denseAt {
		if r, ok := b.placeIcon(c, t, radius, f.Fate == trace.Died); ok {
			return mix(x, r.x, rest), mix(y, r.y, rest), 1
		}
		return x, y, 1 - rest
	}

	alpha = 1
	if b.p.lay.style != lanes || b.flights-all.queued > busyAt {
		return x, y, alpha
	}

	// Tracks can be closer together than an icon is wide, so an icon fades behind another.
	for _, other := range all.icons {
		if r.touches(other) {
			alpha *= clamp(1-r.overlap(other)/3, 0, 1)
		}
	}
	if alpha > 0.5 && b.fadeOf(f) < 0.5 {
		all.icons = append(all.icons, r)
	}
	return x, y, alpha
}
