package scene

// This file bends the line of a partition around the cards on a ring.

import (
	"math"
	"slices"
)

// A detour moves each point of the line sideways by a multiple of detourStep units, up to
// detourSteps times in either direction, and by at most detourSlope steps more than its neighbour.
const (
	detourStep  = 4
	detourSteps = 22
	detourSlope = 4
)

// crossingCost makes a line rather run close along a card than cross a working link.
const crossingCost = 20_000

// onAnyCard reports whether a point is within a margin of a server's or the visitor's card.
func (p *Picture) onAnyCard(q Point, margin float32) bool {
	return p.lay.style == cards && (p.lay.visitor.area.distance(q.X, q.Y) <= margin ||
		slices.ContainsFunc(p.places, func(pl Place) bool {
			return pl.box.distance(q.X,
				q.Y) <= margin
		}))
}

// avoidCards moves the points of a line so that it runs between the cards, and beside the
// links that work. It finds the cheapest
// sequence of sideways offsets by dynamic programming. The last point stays in place if pinned.
func (p *Picture) avoidCards(pts []Point, pinned bool) {
	k := p.lay.spread
	gliding := len(p.glide.was) > 0 // the search is too slow to repeat in every frame
	if gliding {
		return
	}
	links, crossed := p.avoidableLinks(pts)
	if !crossed && !slices.ContainsFunc(pts, func(q Point) bool {
		return p.onAnyCard(q, (seatsHeight+10)*k)
	}) {
		return
	}

	const offsets = 2*detourSteps + 1
	base := slices.Clone(pts)
	moved := func(i, offset int) Point {
		a, b := base[max(i-3, 0)], base[min(i+3, len(base)-1)]
		by := float32(offset-detourSteps) * detourStep * k / max(hypot(b.X-a.X, b.Y-a.Y), 0.01)
		return Point{base[i].X - (b.Y-a.Y)*by, base[i].Y + (b.X-a.X)*by}
	}

	var total [offsets]float32 // the cost of the best line that ends at each offset
	from := make([][offsets]int, len(pts))
	var at [offsets]Point
	for i := range pts {
		before, last := total, at
		for o := range offsets {
			at[o], total[o] = moved(i, o), math.MaxFloat32
			for prev := max(o-detourSlope, 0); prev <= min(o+detourSlope, offsets-1); prev++ {
				cost := before[prev] + 6*float32((o-prev)*(o-prev))
				if cost < total[o] && i > 0 {
					cost += crossingCost * float32(segment{last[prev], at[o]}.crossings(links))
				}
				if cost < total[o] {
					from[i][o], total[o] = prev, cost
				}
			}
			total[o] += p.obstruction(at[o], links) + 0.05*float32((o-detourSteps)*(o-detourSteps))
		}
	}

	o := slices.Index(total[:], slices.Min(total[:]))
	if pinned {
		o = detourSteps
	}
	for i := len(pts) - 1; i >= 0; i-- {
		pts[i], o = moved(i, o), from[i][o]
	}

	for range 3 { // round off the steps
		for i := 1; i < len(pts)-1; i++ {
			pts[i] = Point{(pts[i-1].X + 2*pts[i].X + pts[i+1].X) / 4,
				(pts[i-1].Y + 2*pts[i].Y + pts[i+1].Y) / 4}
		}
	}
}

// obstruction returns the cost of a partition's line passing through a point. The line should stay
// on the canvas and avoid the cards and the given links.
func (p *Picture) obstruction(q Point, links []segment) (cost float32) {
	l := &p.lay
	within := func(distance, margin float32) float32 {
		d := max(margin-distance/l.spread, 0)
		return 4 * d * d
	}
	cost = within(min(q.X-l.inset.Left, l.w-l.inset.Right-q.X, q.Y-l.inset.Top,
		l.h-l.inset.Bottom-q.Y), 14)

	outside := func(r rect) float32 {
		return r.distance(q.X,
			q.Y) - r.overlap(rect{x: q.X, y: q.Y})
	}
	for i := range p.places {
		box := p.places[i].box
		cost += within(outside(box), 18)
		if l.style == cards { // leave room for its caption
			tab := rect{box.x, box.bottom(), box.hw - 4*l.spread, lineBelowOne * l.spread}
			cost += within(outside(tab), 9) / 4
			if p.allowsSeats() {
				cost += within(outside(l.seatsArea(box)), 14) / 2
			}
		}
	}

	for _, link := range links {
		cost += 4 * within(link.distance(q), 8)
	}
	return cost + within(outside(l.visitor.area), 14)
}
