package scene

import (
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// A cut is a dashed line: between the sides of a partition, or across a single link. Clicking its
// handle heals it.

const (
	// The position of the cut on a single link: from the lower server if both directions are cut,
	// which keeps the cuts of a ring's diagonals apart, and otherwise from the sender.
	cutBoth = 0.42
	cutOne  = 0.6

	maxSingleCuts = 36 // if there are more, the affected servers are marked instead
	maxNamedCuts  = 4  // if more single links are cut, none has a label
)

// isCut reports whether one direction of a link is cut.
func (w *network) isCut(from, to int) bool { return w.cuts > 0 && w.cut[from*w.n+to] }

// singleCut reports whether a link is cut in some direction, but not as part of a partition.
func (w *network) singleCut(i, j int) bool {
	return (w.cut[i*w.n+j] || w.cut[j*w.n+i]) && !w.apart(i, j)
}

// severed reports whether a partition blocks both directions of a link.
func (w *network) severed(i, j int) bool {
	return w.apart(i, j) && w.isCut(i, j) && w.isCut(j, i)
}

// leaking reports whether one direction of a link is an exception to a partition, and works.
func (w *network) leaking(from, to int) bool {
	return w.apart(from, to) && w.oneWay == 0 && !w.isCut(from, to)
}

// scarAt returns the position of a single link's cut, as a fraction of the path from the sender.
func (w *network) scarAt(from, to int) float32 {
	switch {
	case !w.cut[to*w.n+from]:
		return cutOne
	case from < to:
		return cutBoth
	}
	return 1 - cutBoth
}

// dashes draws the line of a cut through the points from index first on.
func (b *pen) dashes(first int32, dash float32) {
	b.end(first, Shape{Kind: Path, W: 2.2, Dash: dash, Gap: dash/2 + 3,
		Color: b.t.Ink2, Round: true})
}

// drawPartitions draws the lines between the sides of a partition.
func (b *pen) drawPartitions() {
	for i := range b.p.scars {
		if pts := b.p.scars[i].pts; len(pts) > 1 {
			first := b.begin()
			b.p.Points = append(b.p.Points, pts...)
			b.dashes(first, 8)
		}
	}
}

// drawCuts draws the handles of partitions, and the cuts of single links.
func (b *pen) drawCuts() {
	p, w := b.p, &b.p.net
	p.traffic.cuts = p.traffic.cuts[:0]
	for i, s := range p.scars {
		if s.held {
			r := rect{x: s.handle.X, y: s.handle.Y}.grown(0.8 * theme.HandleSize)
			if p.lay.style == cards || p.lay.style == circles {
				r, _ = b.nearestVacant(r, 40)
			}
			b.drawHandle(Target{Kind: TargetScar, Scar: uint8(min(i, 255))}, r.x, r.y)
		}
	}
	if w.oneWay != 0 && len(p.rifts) > 0 {
		b.drawOneWay(p.rifts[0])
	}
	if len(w.single) > 0 {
		b.drawSingleCuts()
	}
}

// drawSingleCuts draws the cuts of single links. If there is no room for a cut, it marks the two
// servers instead. Neighbours come first, because their links offer the fewest positions.
func (b *pen) drawSingleCuts() {
	p, w := b.p, &b.p.net
	crowded := len(w.single) > maxSingleCuts || p.lay.style == grid ||
		(p.lay.narrowTracks() && len(w.single) >= w.n)
	copy(w.marked, w.lost)
	if !crowded {
		clear(w.marked)
	}
	for distance := 1; distance < w.n && !crowded; distance++ {
		for i, j := 0, distance; j < w.n; i, j = i+1, j+1 {
			if w.singleCut(i, j) && !b.drawSingleCut(i, j) {
				w.marked[i], w.marked[j] = true, true
			}
		}
	}
	for i, marked := range w.marked {
		if badge := p.places[i].badge; marked {
			b.mark(markCut, rect{x: badge.left(), y: badge.top()}.grown(7))
			b.scissors(badge.left(), badge.top(), 7, b.t.Ink)
		}
	}
}

// handleRadius returns the radius of a cut's handle. It is smaller in a narrow gap between lanes.
func (b *pen) handleRadius() float32 {
	r := float32(theme.HandleSize)
	if b.p.lay.style == lanes {
		r -= clamp(r-b.p.lay.causeHeight/2, 0, 3)
	}
	return r
}

func (b *pen) drawHandle(t Target, x, y float32) {
	r := rect{x: x, y: y}.grown(b.handleRadius())
	b.shows(t, x, y, r.hw)
	b.reserve(r)
	b.mark(markCut, r)
	fill, ink := b.t.Card, b.t.Ink
	if b.picked(t) {
		fill, ink = b.t.Accent, b.t.OnAccent
	}
	b.disc(x, y, r.hw, fill)
	b.ring(x, y, r.hw, 1.3, b.t.Ink2)
	b.scissors(x, y, 0.62*r.hw, ink)
	b.done()
}

// drawSingleCut draws the cut of one link. If only one direction is cut, an arrow shows which. It
// returns false if there is no room.
func (b *pen) drawSingleCut(i, j int) bool {
	w := &b.p.net
	t := Target{Kind: TargetCut, Node: b.p.places[i].ID, To: b.p.places[j].ID}
	if !w.cut[i*w.n+j] {
		i, j = j, i
	}

	path, oneWay := b.course(i, j), !w.cut[j*w.n+i]
	preferred, gaps := w.scarAt(i, j), 0
	if b.p.lay.style == lanes { // next to one of its own servers
		preferred, gaps = 0, b.p.lay.gapsBetween(i, j)
	}
	at, ok := b.placeCut(&path, preferred, gaps, oneWay)
	if !ok {
		return false
	}

	b.p.traffic.cuts = append(b.p.traffic.cuts, cutPosition{i, j, at})
	c := path.near(at)
	x, y := c.at(c.length * at)

	// reach returns the length of a stroke from the handle, which ends before it covers anything.
	reach := func(dx, dy, longest float32) float32 {
		length := float32(12)
		for length < longest && b.vacant(rect{x: x + dx*(length+3), y: y + dy*(length+3)}) {
			length += 6
		}
		return min(length, longest)
	}

	if oneWay {
		tail := max(reach(-c.dx, -c.dy, 36), 22)
		b.arrow(x-c.dx*tail, y-c.dy*tail, x-c.dx*13, y-c.dy*13, b.t.Ink)
		b.reserve(b.cutArrowhead(&c, x, y))
		b.mark(markBlocked, b.cutArrowhead(&c, x, y))
		b.reserve(rect{x - c.dx*(tail-6), y - c.dy*(tail-6), 5, 5})
	}

	if b.p.lay.style != lanes { // among lanes, the dashes would cross the tracks of other links
		first := b.begin()
		b.turned(x, y, c.dx, c.dy, Point{0, -reach(c.dy, -c.dx, 30)},
			Point{0, reach(-c.dy, c.dx, 30)})
		b.dashes(first, 4)
	}

	b.drawHandle(t, x, y)
	return true
}

// cutArrowhead returns the area of the arrowhead before the handle of a one-way cut at x, y.
func (b *pen) cutArrowhead(c *course, x, y float32) rect {
	return rect{x - c.dx*18, y - c.dy*18, 6, 6}
}

// placeCut returns the fraction of a link at which its cut is drawn: the nearest to the preferred
// one where it covers nothing, or else where it covers only the margin of something. A link between
// lanes passes the given number of gaps, and its cut must be in one of them.
func (b *pen) placeCut(path *course, preferred float32, gaps int, oneWay bool) (float32, bool) {
	if len(b.p.places) > maxRestingServers {
		return max(preferred, 0.5/float32(max(gaps, 2))), true
	}
	var at float32
	for _, allowed := range [...]float32{0, 4, b.handleRadius() - 3} {
		if _, ok := b.vacantAlong(preferred, func(t float32) (rect, bool) {
			at = t
			if b.p.lay.style == lanes {
				at = (float32(min(int(t*float32(gaps)), gaps-1)) + 0.5) / float32(gaps)
			}
			c := path.near(at)
			x, y := c.at(c.length * at)
			return rect{x: x, y: y}.grown(theme.HandleSize - allowed),
				!oneWay || b.vacant(b.cutArrowhead(&c, x, y).grown(-min(allowed, 6)))
		}); ok {
			return at, true
		}
	}
	return 0, false
}

// cutPosition is the fraction of the link between two places at which its cut is drawn.
type cutPosition struct {
	from, to int
	at       float32
}

// cutAt is like scarAt, but returns the position at which the cut is drawn in this frame.
func (b *pen) cutAt(from, to int) float32 {
	for _, c := range b.p.traffic.cuts {
		if c.from == from && c.to == to {
			return c.at
		} else if c.from == to && c.to == from {
			return 1 - c.at
		}
	}
	return b.p.net.scarAt(from, to)
}

// drawOneWay draws arrows that end at the line of a partition that blocks only one direction.
func (b *pen) drawOneWay(pts []Point) {
	p, drawn := b.p, 0
	for _, part := range [...]float32{0.38, 0.62, 0.5, 0.26, 0.74, 0.14, 0.86, 0.05, 0.95} {
		at := part * float32(len(pts)-1)
		from, to, t := pts[int(at)], pts[int(at)+1], at-float32(int(at))
		x, y := mix(from.X, to.X, t), mix(from.Y, to.Y, t)
		ny, nx, _ := direction(from.X, to.Y, to.X, from.Y)

		// The nearest server shows on which side of the line the blocked senders are.
		near := p.nearestPlace(x, y)
		blocked := (p.net.group[near] == 1) == (p.net.oneWay > 0)
		if pl := &p.places[near]; nx*(pl.X-x)+ny*(pl.Y-y) > 0 != blocked {
			nx, ny = -nx, -ny
		}

		if l := &p.lay; l.style == lanes { // one arrow, clear of the logs
			x = l.cutsEnd + min((l.trafficEnd-l.cutsEnd)/2, 7)
		} else if !b.vacant(rect{x + nx*14, y + ny*14, 9, 9}) {
			continue
		}

		b.arrow(x+nx*26, y+ny*26, x+nx*3, y+ny*3, b.t.Ink)
		head := rect{x + nx*10, y + ny*10, 8, 8}
		b.reserve(head)
		b.mark(markBlocked, head)

		drawn++
		if drawn == 2 || p.lay.style == lanes {
			return
		}
	}
}

// nearestPlace returns the place of the server that is nearest to a point.
func (p *Picture) nearestPlace(x, y float32) (nearest int) {
	for i := range p.places {
		if p.places[i].box.distance(x, y) < p.places[nearest].box.distance(x, y) {
			nearest = i
		}
	}
	return nearest
}

// If a bridge crosses the line of a partition, the line would mislead without its label, which
// therefore gets space earlier.
func (b *pen) labelBridgedCuts()   { b.labelCuts(true) }
func (b *pen) labelUnbridgedCuts() { b.labelCuts(false) }

// labelCuts names each cut beside its handle, where there is space.
func (b *pen) labelCuts(bridged bool) {
	if bridged != (len(b.p.net.bridges) > 0) {
		return
	}
	for i := 0; i < len(b.p.Spots) && b.p.net.cuts > 0; i++ {
		if s := b.p.Spots[i]; s.Target.Kind == TargetScar {
			b.labelCut(s, b.p.partitionText())
		} else if s.Target.Kind == TargetCut && len(b.p.net.single) <= maxNamedCuts {
			b.labelCut(s, b.say.CutText(s.Target.Node, s.Target.To))
		}
	}
}

// partitionText returns the label of a partition's line. It mentions the messages that pass.
func (p *Picture) partitionText() string {
	switch w := &p.net; {
	case len(w.bridges) > 0 && len(w.leaks) == 0:
		return p.say.BridgeText(w.bridges, w.oneWay != 0)
	case len(w.bridges) > 0:
		return "cut, except the solid links"
	case w.oneWay != 0:
		return "one-way cut"
	case len(w.leaks) == 1:
		return p.say.LeakText(p.places[w.leaks[0][0]].ID, p.places[w.leaks[0][1]].ID)
	case len(w.leaks) > 1:
		return "cut, except along the arrows"
	}
	return narration.PartitionText
}

func (b *pen) labelCut(handle Spot, text string) {
	l, partition := &b.p.lay, handle.Target.Kind == TargetScar
	half := b.width(text, theme.TextSmall, false)/2 + 6
	allowed := func(r rect) bool {
		if b.p.onLane(r) {
			return false
		}
		// The label of a partition may interrupt its line.
		if !partition && b.p.onPartition(r) {
			return false
		}
		return text != narration.PartitionText || !r.touches(l.belowReceipts())
	}

	shift := float32(16)
	if partition && text != narration.PartitionText { // it names exceptions, so it must be placed
		shift = 160
	}

	switch {
	case l.style != lanes:
		if !b.captionIf(handle.X+handle.R+half, handle.Y, 6, b.t.Ink2, text, allowed) {
			b.captionIf(handle.X-handle.R-half, handle.Y, max(shift, 40), b.t.Ink2, text, allowed)
		}
	case text == narration.PartitionText:
		b.captionIf(l.trafficEnd-handle.R-half-16, handle.Y, 6, b.t.Ink2, text, allowed)
	case partition: // beside the handle, which leaves room for the label of a side
		b.captionIf(handle.X+handle.R+half, handle.Y, shift, b.t.Ink2, text, allowed)
	default: // preferably to the left of the tracks, so that it hides none of them
		if !b.captionIf(l.traffic-half, handle.Y, shift, b.t.Ink2, text, allowed) {
			b.captionIf(handle.X+handle.R+half, handle.Y, 6, b.t.Ink2, text, allowed)
		}
	}
}
