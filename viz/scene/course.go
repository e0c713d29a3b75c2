package scene

// course is the way of a message from the edge of one node to that of another, a little to the
// right of the link, so that there and back are told apart. It is straight, or bends by bow at its
// middle, or has corners.
type course struct {
	x, y   float32 // where it begins
	dx, dy float32 // unit vector
	length float32
	bow    Point

	corners [5]Point // in the order of going; none while the first two are one

	cut barrier // set by addCut
}

// course returns the path of a message between two places.
func (b *pen) course(i, j int) (c course) {
	from, to := &b.p.places[i], &b.p.places[j]
	if b.p.lay.style == grid {
		return b.p.alongStreets(from, to, 2)
	}
	start, end := b.p.linkEnds(i, j)
	c.dx, c.dy, c.length = direction(start.X, start.Y, end.X, end.Y)
	aside := b.keepRight(i, j)
	if aside > 0 && b.p.lay.style == lanes {
		start.X = b.p.lay.traffic + aside + max(0.3*aside, 11)
	}
	c.x, c.y, c.length = start.X-c.dy*aside, start.Y+c.dx*aside, max(c.length, 1)
	b.p.bend(&c, from, to, 4)
	return c
}

// keepRight returns how far to the right of their link the messages between two places travel. They
// stay on the link unless the spotlight pins a request together with its reply.
func (b *pen) keepRight(i, j int) float32 {
	l := &b.p.lay
	for _, e := range b.v.Spotlight.Said {
		if !e.Reply || min(e.From, e.To) != l.ids[min(i, j)] ||
			max(e.From, e.To) != l.ids[max(i, j)] {
			continue
		}
		if l.style == lanes {
			return (l.trafficEnd - l.traffic) / 4
		}
		return min(19, 0.4*b.p.places[i].R)
	}
	return 0
}

// alongStreets gives the way between two nodes in rows. There and back are the same streets, seen
// from who leads, and off apart.
func (p *Picture) alongStreets(from, to *Place, off float32) (c course) {
	hub := p.lay.hub
	if back := hub >= 0 && to.ID == p.places[hub].ID || to.ID < from.ID &&
		(hub < 0 || from.ID != p.places[hub].ID); back {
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
		t *= 4 * (1 - t)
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

// nearest returns the distance along a straight course at which it is nearest to a point.
func (c *course) nearest(x, y float32) float32 {
	return clamp((x-c.x)*c.dx+(y-c.y)*c.dy, 0, c.length)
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
