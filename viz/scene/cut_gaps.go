package scene

// The line of a partition says that nothing gets across, so it must not cross a link that works. If
// the servers of a side are not neighbours, no line can avoid all such links. It then has a gap.

// gapMargin is the distance between a working link and the line of a partition, in units.
const gapMargin = 11

// segment is a straight line.
type segment struct{ from, to Point }

// findWorkingLinks lists the links within the sides of a partition, if each is drawn.
func (p *Picture) findWorkingLinks() {
	p.working = p.working[:0]
	for j := 0; j < len(p.places) && len(p.places) <= maxDetailed; j++ {
		for i := range j {
			if !p.net.apart(i, j) {
				from, to := p.linkEnds(i, j)
				p.working = append(p.working, segment{from, to})
			}
		}
	}
}

func (s segment) distance(q Point) float32 {
	return far(q.X, q.Y, s.from.X, s.from.Y, s.to.X, s.to.Y)
}

func (s segment) crosses(other segment) bool {
	_, ok := meets(s.from, s.to, other.from, other.to)
	return ok
}

// crossings returns how many of the others s crosses.
func (s segment) crossings(others []segment) (n int) {
	for _, other := range others {
		if s.crosses(other) {
			n++
		}
	}
	return n
}

// crossingsOf returns how often a line crosses s.
func (s segment) crossingsOf(line []Point) (n int) {
	for i := 1; i < len(line); i++ {
		if s.crosses(segment{line[i-1], line[i]}) {
			n++
		}
	}
	return n
}

// avoidableLinks returns the working links that have both ends on one side of a line, and reports
// whether the line crosses one of them.
func (p *Picture) avoidableLinks(line []Point) (links []segment, crossed bool) {
	for _, link := range p.working {
		if n := link.crossingsOf(line); n%2 == 0 {
			links, crossed = append(links, link), crossed || n > 0
		}
	}
	return links, crossed
}

// inGap reports whether point i of a line is left out, because the line crosses a working link
// there.
func (p *Picture) inGap(line []Point, i int) bool {
	for _, link := range p.working {
		if link.crossingsOf(line[max(i-1, 0):min(i+2, len(line))]) > 0 ||
			(link.distance(line[i]) < gapMargin*p.lay.spread && link.crossingsOf(line) > 0) {
			return true
		}
	}
	return false
}

// lineEnd returns where the line between row i and the row above it ends. If a link works across
// it, the line leaves out the area in which messages travel.
func (p *Picture) lineEnd(i int) float32 {
	for above := range i {
		for below := i; below < len(p.places); below++ {
			if !p.net.apart(p.lay.order[above], p.lay.order[below]) {
				return p.lay.traffic - gapMargin*p.lay.spread
			}
		}
	}
	return p.lay.trafficEnd
}
