package sequencesvg

// This file paints the arrows along their routes.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
)

const (
	headLength   = 8
	headWidth    = 4  // on each side of the line
	headInset    = 5  // between the tip and the middle of a bare lifeline
	hookWidth    = 19 // between a bare lifeline and the line that drops towards it
	markSize     = 4  // half the size of a cross or a ring
	cornerRadius = 5
	clickWidth   = 10 // of the invisible line that takes clicks
)

type point struct{ x, y int }

// towards returns the point at a distance from p, on the horizontal or vertical line to q.
func (p point) towards(q point, distance int) point {
	return point{p.x + cmp.Compare(q.x, p.x)*distance, p.y + cmp.Compare(q.y, p.y)*distance}
}

func (p point) distance(q point) int { return abs(q.x-p.x) + abs(q.y-p.y) }

// drawArrows draws the rows from the bottom up, so that a track interrupts the lines that cross it
// on their way down. In a row it draws the longer arrows first. Where those of a broadcast overlap,
// a click then selects the one that ends next.
func (g *drawing) drawArrows(w *writer) {
	length := func(r *route) int { return abs(g.columns[r.To].x - r.x) }
	for row := len(g.rows) - 1; row >= 0; row-- {
		l := &g.rows[row]
		for _, other := range l.passing {
			isCrossed := func(r *route) bool {
				track := between(r.x, g.columns[r.To].x)
				return track.left < other.x && other.x < track.right
			}
			if other.Head.Row > row && slices.ContainsFunc(l.ending, isCrossed) {
				line := interval{other.x - 2, other.x + 2}
				g.drawBackdrop(w, rectangle{line, l.track - 3, l.track + 3})
			}
		}
		routes := slices.Clone(l.ending)
		slices.SortStableFunc(routes, func(a, b *route) int { return length(b) - length(a) })
		for _, r := range routes {
			isBare := r.kind != stub && g.rows[r.Tail.Row].boxOf(r.From) == nil
			g.drawArrow(w, r.Arrow, g.pointsOf(r), isBare)
		}
	}
}

// endX returns where an arrow meets a lifeline in a row. On a client's lifeline, that is its bar.
func (g *drawing) endX(id raft.NodeID, row int) int {
	for _, bar := range g.d.Bars {
		if bar.Lifeline == id && (bar.From == row || bar.To == row) {
			return g.barX(bar)
		}
	}
	return g.columns[id].x
}

// startOf returns the first point of a route.
func (g *drawing) startOf(r *route) point {
	l := &g.rows[r.Tail.Row]
	b, bare := l.boxOf(r.From), g.endX(r.From, r.Tail.Row)
	switch {
	case r.kind == stub:
		return point{r.x, r.stubTop}
	case b != nil && r.kind == direct:
		return point{r.x, b.bottom}
	case b != nil: // a line to a farther lane leaves higher up, so that it crosses no other
		return point{g.columns[r.From].x + r.side*b.width()/2, b.bottom - oneLineBox/2 - r.lane}
	case l.joinsReplies():
		return point{bare, l.track - hookHeight}
	case len(l.ending) > 0:
		return point{bare, l.track}
	}
	return point{bare, l.y}
}

// pointsOf returns the ends and the corners of a route.
func (g *drawing) pointsOf(r *route) []point {
	l, start := &g.rows[r.Head.Row], g.startOf(r)
	points := []point{start}
	if start.y != l.track {
		points = append(points, point{r.x, start.y}, point{r.x, l.track})
	}
	x := g.endX(r.To, r.Head.Row)
	port := x - r.direction*outerPort
	hook := x - r.direction*hookWidth
	tip := x - r.direction*headInset
	switch {
	case r.Fate != "":
		points = append(points, point{port, l.track}, point{port, l.boxTop - 2})
	case l.boxOf(r.To) != nil:
		points = append(points, point{port, l.track}, point{port, l.boxTop})
	case g.isStraight(r.Head.Row):
		points = append(points, point{tip, l.track})
	default:
		points = append(points, point{hook, l.track}, point{hook, l.y}, point{tip, l.y})
	}
	return slices.Compact(points)
}

// roundedPath returns the path through points. It starts at the last one, so that the dashes of
// replies coincide where they have joined.
func roundedPath(points []point) string {
	last := len(points) - 1
	path := "M" + numbers(points[last].x, points[last].y)
	for i := last - 1; i > 0; i-- {
		corner := points[i]
		radius := min(cornerRadius, corner.distance(points[i+1])/2, corner.distance(points[i-1])/2)
		from, to := corner.towards(points[i+1], radius), corner.towards(points[i-1], radius)
		path += "L" + numbers(from.x, from.y) + "Q" + numbers(corner.x, corner.y, to.x, to.y)
	}
	return path + "L" + numbers(points[0].x, points[0].y)
}

// drawArrow draws an arrow through at least two points. isBare is true if it leaves a bare
// lifeline.
func (g *drawing) drawArrow(w *writer, a *sequence.Arrow, points []point, isBare bool) {
	events, path := []uint64{a.Ordinal()}, roundedPath(points)
	if a.Tail.Seen && a.Head.Seen {
		events = append(events, a.Head.Ordinal)
	}

	w.open("g").item(a.Head.Row, events).set("color", g.inkOf(a).CSS()).
		set("stroke", "currentColor").set("stroke-width", "1.5").set("fill", "none").begin()
	w.open("path").set("d", path)
	if a.IsReply() {
		w.set("stroke-dasharray", "5 3")
	}
	w.end()

	if !w.isStatic {
		w.open("path").set("d", path).set("stroke", "none").number("stroke-width", clickWidth).
			set("pointer-events", "stroke").end()
	}

	start, tip := points[0], points[len(points)-1]
	if !a.Tail.Seen {
		w.circle(start.x, start.y, markSize).set("fill", g.theme.Card.CSS()).end()
	} else if isBare {
		w.circle(start.x, start.y, markSize).set("fill", "currentColor").
			set("stroke", g.theme.Card.CSS()).end()
	}

	switch {
	case a.IsLost():
		for _, slope := range []int{markSize, -markSize} {
			w.path(tip.x-markSize, tip.y-slope, tip.x+markSize, tip.y+slope).
				number("stroke-width", 2).end()
		}
	case !a.Head.Seen:
		w.circle(tip.x, tip.y, markSize).set("fill", g.theme.Card.CSS()).end()
	default:
		base := tip.towards(points[len(points)-2], headLength)
		dx, dy := (base.y-tip.y)*headWidth/headLength, (base.x-tip.x)*headWidth/headLength
		w.path(base.x+dx, base.y+dy, tip.x, tip.y, base.x-dx, base.y-dy)
		if !a.IsReply() {
			w.set("fill", "currentColor").set("stroke", "none")
		}
		w.end()
	}

	w.close("g").line()
}
