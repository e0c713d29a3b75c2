package scene

import "math"

// course is the way of a message from the edge of one node to that of another, a little to the
// right of the link, so that there and back are told apart. It is straight, or bends by bow at its
// middle, or has corners.
type course struct {
	x, y    float32 // where it begins
	dx, dy  float32 // unit vector
	length  float32
	bow     Point
	round   bool     // the bend is half an ellipse, not a parabola
	corners [5]Point // in the order of going; none while the first two are one
}

func (b *pen) course(from, to *Place) (c course, ok bool) {
	c.dx, c.dy = to.X-from.X, to.Y-from.Y
	d := hypot(c.dx, c.dy)
	if d < 1 {
		return c, false
	}
	if b.p.lay.rows {
		return b.p.arcBetween(from, to), true
	}
	if b.p.lay.grid {
		return b.p.alongStreets(from, to, 2*b.k), true
	}
	c.dx, c.dy = c.dx/d, c.dy/d
	gap := 10 * b.k * b.rel(from)
	off := 5.5 * b.k
	c.length = max(d-from.R-to.R-2*gap, 1)
	c.x = from.X + c.dx*(from.R+gap) - c.dy*off
	c.y = from.Y + c.dy*(from.R+gap) + c.dx*off
	b.p.bend(&c, from, to, gap)
	return c, true
}

// alongStreets gives the way between two nodes in rows. There and back are the same streets, seen
// from who leads, and off apart.
func (p *Picture) alongStreets(from, to *Place, off float32) (c course) {
	hub := p.lay.hub
	if back := hub >= 0 && to.ID == p.Places[hub].ID || to.ID < from.ID &&
		(hub < 0 || from.ID != p.Places[hub].ID); back {
		c.corners = p.street(to, from)
		for i, j := 0, len(c.corners)-1; i < j; i, j = i+1, j-1 {
			c.corners[i], c.corners[j] = c.corners[j], c.corners[i]
		}
		off = -off
	} else {
		c.corners = p.street(from, to)
	}
	for i := range c.corners {
		q := &c.corners[i]
		q.X, q.Y = q.X+off, q.Y+off
		if i > 0 {
			c.length += straight(c.corners[i-1], *q)
		}
	}
	c.length = max(c.length, 1)
	return c
}

// straight is the length of a street, which is level or upright.
func straight(a, b Point) float32 { return max(a.X-b.X, b.X-a.X) + max(a.Y-b.Y, b.Y-a.Y) }

func (c *course) bent() bool { return c.corners[0] != c.corners[1] }

// at gives the place behind a length of the way.
func (c *course) at(s float32) (x, y float32) {
	if !c.bent() {
		t := clamp(s/c.length, 0, 1)
		if c.round {
			sin, cos := sincos(t * math.Pi)
			s, t = c.length*(1-cos)/2, sin
		} else {
			t *= 4 * (1 - t)
		}
		return c.x + c.dx*s + c.bow.X*t, c.y + c.dy*s + c.bow.Y*t
	}
	last := len(c.corners) - 1
	for i := range last {
		a, b := c.corners[i], c.corners[i+1]
		d := straight(a, b)
		if s <= d && d > 0 {
			return a.X + (b.X-a.X)*s/d, a.Y + (b.Y-a.Y)*s/d
		}
		s -= d
	}
	return c.corners[last].X, c.corners[last].Y
}

// near gives the straight way that touches this one at a part of it: what is drawn there stands
// along it.
func (c *course) near(t float32) course {
	if !c.bent() && c.bow == (Point{}) {
		return *c
	}
	s := c.length * t
	x, y := c.at(s)
	x1, y1 := c.at(max(s-1, 0))
	x2, y2 := c.at(min(s+1, c.length))
	d := max(hypot(x2-x1, y2-y1), 1e-3)
	dx, dy := (x2-x1)/d, (y2-y1)/d
	return course{x: x - dx*s, y: y - dy*s, dx: dx, dy: dy, length: c.length}
}

// pieces is into how many straight ones the way can be taken apart.
func (c *course) pieces() int {
	if !c.bent() && c.bow == (Point{}) {
		return 1
	}
	return 24
}
