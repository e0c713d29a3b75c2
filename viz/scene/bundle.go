package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Among many nodes the links of all to all are fog. There those are drawn that carry something: of
// who leads or stands for election. On a ring they are bundled towards the middle; over rows they
// run like streets, between the columns and then between the rows. Messages go the same ways.

// pull is how far a link's bend is drawn from the straight line to the ring's middle.
const pull = 0.8

// bend lets a way between two places of a large ring leave and reach them on the side of the
// ring's middle.
func (p *Picture) bend(c *course, from, to *Place, gap float32) {
	if len(p.places) <= maxDetailed || p.lay.style != circles {
		return
	}
	mid := Point{(from.X + to.X) / 2, (from.Y + to.Y) / 2}
	goal := Point{mid.X + (p.lay.cx-mid.X)*pull, mid.Y + (p.lay.cy-mid.Y)*pull}
	a, b := goal.from(from, gap), goal.from(to, gap)
	c.x, c.y, c.dx, c.dy = a.X, a.Y, b.X-a.X, b.Y-a.Y
	c.length = max(hypot(c.dx, c.dy), 1)
	c.dx, c.dy = c.dx/c.length, c.dy/c.length
	c.bow = Point{(goal.X - (a.X+b.X)/2) / 2, (goal.Y - (a.Y+b.Y)/2) / 2}
}

// from gives the place at a node's edge, and a gap beyond, on the side of a point.
func (q Point) from(pl *Place, gap float32) Point {
	dx, dy := q.X-pl.X, q.Y-pl.Y
	by := (pl.R + gap) / max(hypot(dx, dy), 1)
	return Point{pl.X + dx*by, pl.Y + dy*by}
}

// drawBundles draws the links of those who have something to say to all.
func (b *pen) drawBundles() {
	p := b.p
	if p.lay.style == grid {
		if p.lay.hub >= 0 {
			b.drawStreets(p.lay.hub)
		}
		return
	}
	for i := range p.places {
		if !speaks(p.node(b.s, i)) || p.lay.outer[i] {
			continue
		}
		for j := range p.places {
			if i != j && !p.lay.outer[j] {
				b.drawBowed(i, j)
			}
		}
	}
	b.drawLone()
}

// drawLone draws the links that are cut and nobody's who speaks, so that their scars lie on
// something.
func (b *pen) drawLone() {
	w := &b.p.net
	if len(w.single) > maxSingleCuts {
		return
	}
	for i := range b.p.places {
		for j := range i {
			if w.singleCut(i, j) &&
				!speaks(b.p.node(b.s, i)) && !speaks(b.p.node(b.s, j)) {
				b.drawBowed(i, j)
			}
		}
	}
}

// speaks reports whether a node leads or asks for votes.
func speaks(n *trace.NodeState) bool {
	return n.Known && n.Alive && !n.Paused && (n.Role == raft.Leader || n.Role == raft.Candidate)
}

// drawBowed draws the bent link of two places on a ring, unless a partition severs it.
func (b *pen) drawBowed(i, j int) {
	const steps = 12
	if b.p.net.severed(i, j) {
		return
	}
	c := b.course(i, j)
	f := b.begin()
	for k := range steps + 1 {
		b.at(c.at(c.length * float32(k) / steps))
	}
	b.end(f, Shape{Kind: Path, W: b.linkWidth(1), Color: b.t.Link})
}

// street gives the corners of the way from a hub to another node in rows: to the street beside its
// column, along it, and along the street between two rows.
func (p *Picture) street(hub, to *Place) (way [5]Point) {
	l := &p.lay
	side, level := l.dx/2, l.dy/2
	if hub.X+l.dx > p.onRing(l.cols-1).X+1 {
		side = -side
	}
	if to.Y > hub.Y+1 {
		level = -level
	}
	x, y := hub.X+side, to.Y+level
	air := 1.25 * hub.R
	if side < 0 {
		air = -air
	}
	door := 1.25 * to.R
	if level < 0 {
		door = -door
	}
	return [5]Point{{hub.X + air, hub.Y}, {x, hub.Y}, {x, y}, {to.X, y}, {to.X, to.Y + door}}
}

// drawStreets draws the ways from one node to all others: each street once.
func (b *pen) drawStreets(hub int) {
	p := b.p
	h := &p.places[hub]
	var first, last [5]Point // of the ways into a row
	top, bottom := h.Y, h.Y
	for i := range p.places {
		if i == hub {
			continue
		}
		way := p.street(h, &p.places[i])
		if row := i / p.lay.cols; first == ([5]Point{}) || i == row*p.lay.cols {
			first = way
		}
		last = way
		top, bottom = min(top, way[2].Y), max(bottom, way[2].Y)
		if !p.net.severed(hub, i) {
			b.line(way[3].X, way[3].Y, way[4].X, way[4].Y, b.linkWidth(1.2), b.t.Link)
		}
		if (i+1)%p.lay.cols == 0 || i+1 == len(p.places) {
			x, y := way[2].X, way[2].Y
			b.line(min(first[3].X, x), y, max(last[3].X, x), y, b.linkWidth(1.2), b.t.Link)
		}
	}
	x := p.street(h, h)[1].X
	b.line(x, top, x, bottom, b.linkWidth(1.2), b.t.Link)
	b.line(h.X, h.Y, x, h.Y, b.linkWidth(1.2), b.t.Link)
}

// borders are the scars among rows: they run between neighbours that are cut from each other.
func (p *Picture) borders() {
	l, w := &p.lay, &p.net
	for i := range p.places {
		a := p.onRing(i)
		if j := i + 1; j < w.n && j%l.cols != 0 && p.sideAt(i) != p.sideAt(j) {
			p.border(Point{a.X + l.dx/2, a.Y - l.dy/2}, Point{a.X + l.dx/2, a.Y + l.dy/2})
		}
		if j := i + l.cols; j < w.n && p.sideAt(i) != p.sideAt(j) {
			p.border(Point{a.X - l.dx/2, a.Y + l.dy/2}, Point{a.X + l.dx/2, a.Y + l.dy/2})
		}
	}
}

func (p *Picture) border(a, b Point) {
	pts := []Point{a, b}
	p.rifts = append(p.rifts, pts)
	p.scars = append(p.scars, scar{pts: pts, held: len(p.scars) == 0,
		handle: Point{(a.X + b.X) / 2, (a.Y + b.Y) / 2}})
}
