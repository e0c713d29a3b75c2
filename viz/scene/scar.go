package scene

import (
	"math"
	"slices"

	"github.com/raftarium/raftarium/viz/theme"
)

// scar is where a cluster is cut: a smooth curve between the groups.
type scar struct {
	pts    []Point
	handle Point
	held   bool // it has a handle
}

// carve works out the scars of the groups: one curve between two, a star between more, and where a
// group's nodes are no neighbours a curve around each run of them.
func (p *Picture) carve() {
	w := &p.net
	p.scars, p.rifts = p.scars[:0], p.rifts[:0]
	if w.groups < 2 || len(p.places) < 2 {
		return
	}
	p.crossings = resize(p.crossings, w.n*w.n)
	if p.lay.style == lanes {
		p.divideLanes()
		return
	}
	if p.lay.style == grid {
		p.borders()
		return
	}
	p.findWorkingLinks()
	var edges []int // i stands for the gap between the positions i and i+1
	for i := range p.places {
		if p.sideAt(i) != p.sideAt(i+1) {
			edges = append(edges, i)
		}
	}
	switch {
	case len(edges) == 2:
		p.curve(p.around(edges[0], edges[1]), true)
	case len(edges) == w.groups:
		p.star(edges)
	default:
		p.islands(edges)
	}
}

// onRing returns the place at a position, counted clockwise from the top. Positions wrap around.
func (p *Picture) onRing(i int) *Place { return p.lane(i % len(p.places)) }

// sideAt returns the side of the server at a position; see onRing.
func (p *Picture) sideAt(i int) int { return p.net.group[p.lay.order[i%p.net.n]] }

// around gives the bends of a curve that parts the nodes behind the gap a up to the gap b from all
// others: half way between the outermost of them and their neighbours.
func (p *Picture) around(a, b int) []Point {
	n := len(p.places)
	if n == 2 {
		return []Point{p.beyond(a), p.between(a), p.beyond(b)}
	}
	in1, in2 := p.onRing(a+1), p.onRing(b)
	out1, out2 := p.onRing(a), p.onRing(b+1)
	f := float32(0.5)
	if run := (b - a + n) % n; n > maxDetailed && min(run, n-run)*3 <= n {
		return p.hug(a, b, run)
	}
	if run := (b - a + n) % n; n >= 7 && 2*run != n { // leave room around a small run
		f = 0.34
		if 2*run > n {
			f = 1 - f
		}
	}
	mid := Point{((in1.X+in2.X)*f + (out1.X+out2.X)*(1-f)) / 2,
		((in1.Y+in2.Y)*f + (out1.Y+out2.Y)*(1-f)) / 2}
	switch {
	case in1 == in2:
		p.clear(&mid, in1)
	case out1 == out2:
		p.clear(&mid, out1)
	}
	return []Point{p.beyond(a), p.between(a), mid, p.between(b), p.beyond(b)}
}

// hug gives the bends of a curve that runs along the shorter of two arcs of a large ring, on the
// side of its middle.
func (p *Picture) hug(a, b, run int) []Point {
	n := len(p.places)
	first, last := a+1, a+run
	if 2*run > n {
		first, last = a+n, b+1
	}
	out := []Point{p.beyond(a), p.between(a)}

	for _, i := range [...]int{first, (first + last) / 2, last} {
		pl, before, after := p.onRing(i), p.onRing(i+n-1), p.onRing(i+1)
		inward := Point{pl.X - (after.Y - before.Y), pl.Y + (after.X - before.X)}
		out = append(out, inward.from(pl, pl.R+8*p.lay.spread))
	}
	return append(out, p.between(b), p.beyond(b))
}

// clear moves a bend towards the ring's middle until the curve does not run through a node that is
// alone on its side.
func (p *Picture) clear(bend *Point, pl *Place) {
	dx, dy := p.lay.cx-pl.X, p.lay.cy-pl.Y
	d := hypot(dx, dy)
	if least := pl.box.grown(34*p.lay.spread).toEdge(dx/d, dy/d); d > least &&
		hypot(bend.X-pl.X, bend.Y-pl.Y) < least {
		bend.X, bend.Y = pl.X+dx/d*least, pl.Y+dy/d*least
	}
}

func (p *Picture) between(i int) Point {
	a, b := p.onRing(i), p.onRing(i+1)
	return Point{(a.X + b.X) / 2, (a.Y + b.Y) / 2}
}

// beyond is the end of a scar, outside of the ring.
func (p *Picture) beyond(i int) Point {
	a, b, mid := p.onRing(i), p.onRing(i+1), p.between(i)
	dx, dy, _ := direction(a.X, a.Y, b.X, b.Y)
	if p.lay.style == cards { // leave the ring diagonally between two wide cards
		dx, dy, _ = direction(0, 0, dx*a.box.hh, dy*a.box.hw)
	}
	reach, margin := 1.3*a.R+24*p.lay.spread, (theme.HandleSize+2)*p.lay.spread
	x, y, w, h := p.lay.room()
	end := rect{mid.X + dy*reach, mid.Y - dx*reach, margin,
		margin}.inside(rectAt(x, y, w, h).scaled(p.lay.spread))
	return Point{end.x, end.y}
}

func (p *Picture) star(edges []int) {
	w := &p.net
	var hub Point
	for g := range w.groups {
		var x, y, n float32
		for i := range p.places {
			if w.group[i] == g {
				x, y, n = x+p.places[i].X, y+p.places[i].Y, n+1
			}
		}
		hub.X, hub.Y = hub.X+x/n/float32(w.groups), hub.Y+y/n/float32(w.groups)
	}
	for i, e := range edges {
		p.curve([]Point{p.beyond(e), p.between(e), hub}, i == 0)
	}
}

func (p *Picture) islands(edges []int) {
	w := &p.net
	// The group with the most runs gets the middle of the ring, which leaves the fewest curves.
	weight := make([]int, w.groups)
	for _, g := range w.group {
		weight[g]++
	}
	for _, e := range edges {
		weight[p.sideAt(e)] += w.n
	}
	middle := slices.Index(weight, slices.Max(weight))
	held := true
	for i, e := range edges {
		if p.sideAt(e+1) != middle {
			p.curve(p.around(e, edges[(i+1)%len(edges)]), held)
			held = false
		}
	}
}

// curve smooths the bends and keeps the curve open at a card or a working link that it cannot
// avoid.
func (p *Picture) curve(bends []Point, held bool) {
	pts := smooth(bends)
	p.avoidCards(pts, len(bends) == 3 && len(p.places) > 2) // pin the point where the curves meet
	if pts[0].Y > pts[len(pts)-1].Y+1 && len(bends) != 3 {
		slices.Reverse(pts)
	}
	p.rifts = append(p.rifts, pts)
	if len(bends) > 3 && len(p.places) <= maxRestingServers {
		pts = p.joinEarlier(pts)
	}
	s := scar{handle: pts[0], held: held}
	for i, q := range pts {
		near := held && hypot(q.X-s.handle.X, q.Y-s.handle.Y) < theme.HandleSize*p.lay.spread
		if near || p.onAnyCard(q, 2*p.lay.spread) || p.inGap(pts, i) {
			if len(s.pts) > 1 {
				p.scars = append(p.scars, s)
				s.held = false
			}
			s.pts = nil
			continue
		}
		s.pts = append(s.pts, pts[i])
	}
	p.scars = append(p.scars, s)
}

// joinEarlier returns a curve without the ends that run along an earlier curve, so that neighbours
// are separated by one line.
func (p *Picture) joinEarlier(pts []Point) []Point {
	pts, middle := slices.Clone(pts), len(pts)/2
	end := func(step int) int {
		i := middle + step
		for ; i > 0 && i < len(pts)-1; i += step {
			for _, s := range p.scars {
				for _, q := range s.pts {
					if hypot(q.X-pts[i].X, q.Y-pts[i].Y) < 10*p.lay.spread {
						pts[i] = q
						return i
					}
				}
			}
		}
		return i
	}
	return pts[end(-1) : end(1)+1]
}

// scattered reports whether some side of a partition consists of servers that are not adjacent. The
// lines alone then do not show which servers belong together.
func (p *Picture) scattered() bool {
	w, runs := &p.net, 0
	for i := 0; i < w.n && w.groups > 1; i++ {
		if p.sideAt(i) != p.sideAt(i+1) {
			runs++
		}
	}
	return runs > w.groups
}

// smooth runs a Catmull-Rom curve through the bends.
func smooth(bends []Point) []Point {
	const steps = 16
	var out []Point
	at := func(i int) Point { return bends[min(max(i, 0), len(bends)-1)] }
	for i := range len(bends) - 1 {
		a, b, c, d := at(i-1), at(i), at(i+1), at(i+2)
		for j := range steps {
			t := float32(j) / steps
			out = append(out, Point{spline(a.X, b.X, c.X, d.X, t), spline(a.Y, b.Y, c.Y, d.Y, t)})
		}
	}
	return append(out, bends[len(bends)-1])
}

func spline(a, b, c, d, t float32) float32 {
	return 0.5 * (2*b + (c-a)*t + (2*a-5*b+4*c-d)*t*t + (3*b-a-3*c+d)*t*t*t)
}

// far is the distance of a point from a piece of a line.
func far(x, y, x1, y1, x2, y2 float32) float32 {
	dx, dy := x2-x1, y2-y1
	if l := dx*dx + dy*dy; l > 0 {
		t := clamp(((x-x1)*dx+(y-y1)*dy)/l, 0, 1)
		x1, y1 = x1+t*dx, y1+t*dy
	}
	return hypot(x-x1, y-y1)
}

// meets gives the place, from 0 to 1 on the first piece of a line, where two pieces cross.
func meets(a, b, c, d Point) (t float32, ok bool) {
	rx, ry, sx, sy := b.X-a.X, b.Y-a.Y, d.X-c.X, d.Y-c.Y
	det := rx*sy - ry*sx
	if math.Abs(float64(det)) < 1e-6 {
		return 0, false
	}
	t = ((c.X-a.X)*sy - (c.Y-a.Y)*sx) / det
	u := ((c.X-a.X)*ry - (c.Y-a.Y)*rx) / det
	return t, t >= 0 && t <= 1 && u >= 0 && u <= 1
}
