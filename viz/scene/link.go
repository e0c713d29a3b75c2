package scene

import "github.com/raftarium/raftarium/raft/trace"

// drawLinks draws the links of a ring or a grid. Those of the leader are stronger than the rest.
func (b *pen) drawLinks() {
	if len(b.p.places) > maxDetailed && b.p.lay.round() || b.p.lay.style == grid {
		b.drawBundles()
	} else if b.p.lay.style != lanes {
		b.drawEachLink()
	}
}

// drawTracks draws the links between lanes.
func (b *pen) drawTracks() {
	if b.p.lay.style == lanes && len(b.p.places) <= maxDetailed {
		b.drawEachLink()
	}
}

func (b *pen) drawEachLink() {
	p := b.p
	for j := range p.places {
		for i := range j {
			inUse := !p.lay.outer[i] && !p.lay.outer[j] || p.net.bridge[i] || p.net.bridge[j]
			if inUse && !p.net.severed(i, j) || p.net.notable(i, j) {
				b.drawLink(i, j)
			}
		}
	}
}

// notable reports whether a link is always drawn, because it is a single cut link or works across a
// partition.
func (w *network) notable(i, j int) bool {
	return w.singleCut(i, j) || w.leaking(i, j) || w.leaking(j, i) ||
		w.divided(i, j) && !w.apart(i, j)
}

func (b *pen) drawLink(i, j int) {
	p := b.p
	busy := speaks(p.node(b.s, i)) || speaks(p.node(b.s, j))
	// Tracks are close together, so they are drawn only where they help.
	idle := !busy || b.say.Harmed || len(b.v.Spotlight.Said) > 0 ||
		p.lay.narrowTracks() && (b.say.Still || len(p.places) > 5 || p.lay.shows.annotation.any())
	if p.lay.style == lanes && idle && !p.net.notable(i, j) && len(b.v.Drag) == 0 ||
		b.keepRight(i, j) > 0 {
		return
	}
	from, to := p.linkEnds(i, j)
	t := Target{Kind: TargetLink, Node: p.places[i].ID, To: p.places[j].ID}
	b.shows(t, from.X, from.Y, 5)
	p.Spots[b.spot].X2, p.Spots[b.spot].Y2 = to.X, to.Y
	c, width := b.t.Link, b.linkWidth(1.3)
	if b.picked(t) {
		c, width = b.t.Accent.Alpha(0.55), 3
	} else if p.net.notable(i, j) && (p.lay.style == lanes || p.net.divided(i, j)) {
		c, width = b.t.Ink3, 1.6
	} else if p.scattered() && !p.net.apart(i, j) && p.lay.style != lanes {
		c, width = b.t.Ink3, 2 // it may cross the line of the partition
	} else if !busy && p.lay.hub >= 0 && !b.hides(HideRoles) {
		c = c.Alpha(0.5)
	} else if hub := p.lay.hub; (i == hub || j == hub) && b.coloursRoles() {
		_, solid := b.termColors(p.node(b.s, hub).Term)
		c = c.Mix(solid, 0.3)
	}
	if b.line(from.X, from.Y, to.X, to.Y, width, c); p.lay.style == lanes {
		for _, end := range [...]Point{from, to} {
			b.line(min(p.places[i].box.right(), end.X), end.Y, end.X, end.Y, width, c)
			b.disc(end.X, end.Y, 2, c)
		}
	}
	if p.net.leaking(j, i) {
		from, to = to, from
	}
	if p.net.leaking(i, j) || p.net.leaking(j, i) {
		dx, dy, _ := direction(from.X, from.Y, to.X, to.Y)
		b.arrow(to.X-12*dx, to.Y-12*dy, to.X+3*dx, to.Y+3*dy, c)
	}
	b.done()
}

// linkWidth returns a width for a link that is at least one device pixel.
func (b *pen) linkWidth(units float32) float32 { return max(units, 1/b.p.lay.unit) }

// linkEnds returns where the link between two servers meets each of them.
func (p *Picture) linkEnds(i, j int) (from, to Point) {
	a, z := &p.places[i], &p.places[j]
	if p.lay.style == lanes {
		x := p.track(i, j)
		return Point{x, a.Y}, Point{x, z.Y}
	}
	dx, dy, _ := direction(a.X, a.Y, z.X, z.Y)
	reach := a.R + 4*p.lay.spread
	if p.lay.style == cards {
		reach = a.box.toEdge(dx, dy)
	}
	return Point{a.X + dx*reach, a.Y + dy*reach}, Point{z.X - dx*reach, z.Y - dy*reach}
}

// maxDegradedLabels limits the number of degraded links whose fault is named.
const maxDegradedLabels = 8

// ownFault returns the fault of a link, apart from the loss and the delay that the settings give to
// all links. The state lists only links that were once changed, so those must not stand out.
func (b *pen) ownFault(l trace.Link) string {
	all := &b.v.Assessment.Settings
	if l.Loss <= all.Loss {
		l.Loss = 0
	}
	if 2*l.Delay+l.Jitter <= all.RoundTrip {
		l.Delay, l.Jitter = 0, 0
	}
	return l.Fault()
}

// drawDegradedLinks draws a wavy line along each link that is slow, lossy or otherwise degraded.
func (b *pen) drawDegradedLinks() {
	labels := 0
	for i := 0; i < len(b.s.Links) && len(b.p.places) <= maxDetailed; i++ {
		l := &b.s.Links[i]
		fault, from, to := b.ownFault(l.Link), b.p.lay.find(l.From), b.p.lay.find(l.To)
		if fault == "" || l.Link.Cut || from < 0 || to < 0 || from == to ||
			l.From > l.To && b.ownFault(b.s.Link(l.To, l.From)) == fault {
			continue
		}
		at, c := b.drawWave(from, to), b.course(from, to)
		if labels++; labels <= maxDegradedLabels && !b.hides(HideCaptions) {
			b.caption(at.X-c.dy*30, at.Y+c.dx*16, 30, b.t.Ink2, fault)
		}
	}
}

// drawWave draws a wavy line along the link between two places, and returns its middle.
func (b *pen) drawWave(from, to int) Point {
	c, first := b.course(from, to), b.begin()
	const points = 12
	for s := range points + 1 {
		x, y := c.at(0.4*c.length + float32(s-points/2)*min(4, c.length/20))
		swing := [...]float32{0, 3, 0, -3}[s%4]
		if b.at(x-c.dy*swing, y+c.dx*swing); s%4 == 2 {
			b.reserve(rect{x, y, 5, 5})
		}
	}
	b.end(first, Shape{Kind: Path, W: 1.6, Color: b.t.Ink2, Round: true})
	x, y := c.at(0.4 * c.length)
	return Point{x, y}
}
