package scene

import (
	"math"
	"slices"

	"github.com/raftarium/raftarium/viz/theme"
)

// maxSideLabels is the largest number of sides of a partition that get a label.
const maxSideLabels = 6

// cutClearance is the least distance between the label of a side and the handle of a single cut, in
// units. A label that is nearer would seem to be about that cut.
const cutClearance = 56

// takeSides labels the sides of a partition. It chooses the preferred position of a label again if
// the label has changed, or if the servers or the partition's line have moved.
func (p *Picture) takeSides(moved bool) {
	if p.net.groups < 2 {
		p.Sides = p.Sides[:0]
		return
	}
	if moved || len(p.Sides) != p.net.groups {
		p.Sides = resize(p.Sides, p.net.groups)
		for i, g := range p.net.group {
			if !p.net.bridge[i] {
				p.Sides[g].Nodes = append(p.Sides[g].Nodes, p.places[i].ID)
			}
		}
	}
	for g := range p.Sides {
		a := &p.Sides[g]
		label, named := p.say.SideOf(a.Nodes, p.net.bridges, p.named[:0])
		p.named = named
		if label.Text == a.Text && label.Short == a.Short && label.Verdict == a.Verdict {
			continue
		}
		now, old := label.Running.New, label.Running.Old
		*a = Side{Nodes: a.Nodes, Up: now.Yes, Of: now.Of, OldUp: old.Yes, OldOf: old.Of,
			Can: label.Can, Text: label.Text, Verdict: label.Verdict, Short: label.Short}
		if g < maxSideLabels {
			a.anchor, a.named = p.sideAnchor(a, p.members(named)), slices.Clone(named)
		}
	}
}

// sideAnchor returns the preferred position for the label of a side: near the servers that it
// counts, and clear of all cards and of the partition's line.
func (p *Picture) sideAnchor(a *Side, counted []int) (best Point) {
	l := &p.lay
	text := p.say.Relabel(a.Short + ": " + a.Verdict)
	half := (p.textWidth(text, theme.TextPanel, true)/2 + 8) * l.spread
	if l.style == lanes {
		// Use the last lane. The first is often the leader's, and a label there could be mistaken
		// for the leader's count of copies.
		run := p.runLength(counted)
		lane := p.places[counted[run-1]].box
		if run > 1 || l.causeHeight >= 2*causeLine*l.spread { // in the gap below it
			lane.y = lane.bottom() + min(l.causeHeight/2, 12*l.spread)
		}
		return Point{l.traffic - half, lane.y}
	}
	const nx, ny = 30, 30
	bounds, middle, least := l.bounds(), p.centroid(counted), float32(math.MaxFloat32)
	for i := range nx * ny {
		r := rect{l.w * (float32(i%nx) + 0.5) / nx, l.h * (float32(i/nx) + 0.5) / ny, half,
			14 * l.spread}.inside(bounds)
		cost := 0.3*hypot(middle.X-r.x, middle.Y-r.y) +
			60*(r.overlap(l.belowReceipts())+r.overlap(l.rule)+r.overlap(l.legend))
		own, other, nearest := float32(1e6), float32(1e6), counted[0]
		for j := range p.places {
			box := p.places[j].box
			_, isCounted := slices.BinarySearch(counted, j)
			if d := box.distance(r.x, r.y); !isCounted {
				other = min(other, d)
			} else if d < own {
				own, nearest = d, j
			}
			box.y, box.hh = box.y+l.causeHeight/2, box.hh+l.causeHeight/2
			cost += 40 * r.overlap(box)
			if p.allowsSeats() {
				cost += 20 * r.overlap(l.seatsArea(p.places[j].box))
			}
		}
		if cost += own + 8*max(1.5*own-other, 0); cost >= least {
			continue
		}
		if cost += p.onLines(r, &p.places[nearest], counted); cost < least {
			least, best = cost, Point{r.x, r.y}
		}
	}
	return best
}

// belowReceipts returns the visitor's card and one more row below it. The labels of a partition
// avoid this area, where they would seem to explain the last receipt.
func (l *layout) belowReceipts() rect {
	r := l.visitor.area
	if l.visitor.rows == 0 {
		return r
	}
	return rectAt(r.left(), r.top(), 2*r.hw, 2*r.hh+receiptPitch*l.spread)
}

// onLines returns a cost for the lines of a partition, and the links among some servers, that pass
// through r. The cost is highest if a line separates r from the nearest of these servers.
func (p *Picture) onLines(r rect, nearest *Place, servers []int) (cost float32) {
	if p.beyondLine(nearest, r) {
		cost = 3000 * p.lay.spread
	}
	for _, rift := range p.rifts {
		for _, q := range rift {
			cost += 6 * r.grown(12*p.lay.spread).overlap(rect{x: q.X, y: q.Y})
		}
	}
	for n := 0; n < len(servers) && len(p.places) <= maxDetailed; n++ {
		for _, other := range servers[:n] {
			from, to := p.linkEnds(servers[n], other)
			cost += 2 * max(r.hw-far(r.x, r.y, from.X, from.Y, to.X, to.Y), 0)
			if p.net.singleCut(servers[n], other) {
				middle := r.distance((from.X+to.X)/2, (from.Y+to.Y)/2)
				cost += 40 * max(1.5*cutClearance*p.lay.spread-middle, 0)
			}
		}
	}
	return cost
}

// placeSide finds an area near r for the label of side g, on that side of the partition. Among
// lanes, the label is either in a gap or wholly in the lane of a server that it counts.
func (b *pen) placeSide(g int, r rect, maxShift float32) (rect, bool) {
	p := b.p
	if p.lay.style != lanes {
		return b.placeLabel(r, maxShift, func(r rect) bool {
			if r.touches(p.lay.belowReceipts()) {
				return false
			}
			return p.clearFor(r) && !p.besideCut(r) && (p.lay.style == grid || p.onSide(g, r))
		})
	}
	return b.placeLabel(r, maxShift, func(r rect) bool {
		i := len(p.places) - 1
		for i > 0 && r.y < p.lineAbove(i) {
			i--
		}
		pl := p.lane(i)
		if r.inside(pl.box.grown(-1)) == r {
			return slices.Contains(p.Sides[g].named, pl.ID) && r.right() <= p.lay.traffic+1
		}
		return p.net.group[p.lay.order[i]] == g && r.y > p.places[0].Y && p.clearFor(r) &&
			!p.besideCut(r)
	})
}

// onSide reports whether the server nearest to r is one that side g names, and no line of the
// partition passes between them.
func (p *Picture) onSide(g int, r rect) bool {
	nearest := &p.places[p.nearestPlace(r.x, r.y)]
	return slices.Contains(p.Sides[g].named, nearest.ID) && !p.beyondLine(nearest, r)
}

// beyondLine reports whether a line of the partition separates an area from a server.
func (p *Picture) beyondLine(server *Place, r rect) bool {
	return slices.ContainsFunc(p.rifts, func(rift []Point) bool {
		_, _, apart := crossing(server, &Place{X: r.x, Y: r.y}, rift)
		return apart
	})
}

// besideCut reports whether a label in the area r would be near the handle of a single cut, or in
// the same gap between two lanes.
func (p *Picture) besideCut(r rect) bool {
	return slices.ContainsFunc(p.Spots, func(s Spot) bool {
		if p.lay.style == lanes {
			return s.Target.Kind == TargetCut && abs(s.Y-r.y) < p.lay.causeHeight/2
		}
		return s.Target.Kind == TargetCut && r.distance(s.X, s.Y) < cutClearance*p.lay.spread
	})
}

// drawSides labels the sides of a partition, such as "2 of 5: cannot commit".
func (b *pen) drawSides() {
	if b.hides(HideSides) || len(b.p.Sides) > maxSideLabels || b.p.lay.gutter > 0 {
		return
	}
	for g := range b.p.Sides {
		a := &b.p.Sides[g]
		long := a.Short
		// A label that cannot stay near its servers names them.
		if len(b.p.Sides) > 2 && b.p.scattered() {
			long = a.Text
		}
		// "S4 is down: cannot commit" would seem to describe the whole cluster.
		if a.Verdict != "" && a.Up+a.OldUp > 0 {
			long = b.say.Pair(long, ": ", a.Verdict)
		}
		for try, text := range [...]string{long, long, long, a.Text} {
			size, shift := float32(theme.TextPanel-min(try, 1)), [...]float32{8, 16, 160, 200}[try]
			if try > 0 && len(b.p.net.single) > 0 { // a cut may be at the preferred position
				shift = 200
			}
			r := rect{a.anchor.X, a.anchor.Y, b.width(text, size, true)/2 + 5, 3*size - 28}
			if r, ok := b.placeSide(g, r, shift); ok {
				a.label = r
				if b.reserve(r); !b.p.onLane(r) {
					b.fillRect(r, 5, b.t.Stage)
				}
				b.bold(r.x, r.y, size, Centred, b.t.Ink2, text)
				break
			}
		}
	}
}
