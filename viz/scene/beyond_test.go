package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft/trace"
)

// BeyondCuts returns the messages of which some part is drawn beyond the cut of their link.
func BeyondCuts(p *Picture, s *trace.State) (found []Target) {
	p = inUnits(p)
	b := pen{p: p, v: &p.view}
	for i := range s.Flights {
		f := &s.Flights[i]
		from, to := p.lay.find(f.Message.From), p.lay.find(f.Message.To)
		if from < 0 || to < 0 || !s.Link(f.Message.From, f.Message.To).Cut {
			continue
		}
		c := b.course(from, to)
		if slices.ContainsFunc(pointsOf(p, targetOf(f), &c),
			func(q Point) bool { return isBeyondCut(p, from, to, &c, q) }) {
			found = append(found, targetOf(f))
		}
	}
	return found
}

// pointsOf returns points at which a message is drawn: the centres of its shapes, the front of an
// entry or a pill, and the end of its course if the pill's line leads there.
func pointsOf(p *Picture, t Target, c *course) (points []Point) {
	addFront := func(r rect) {
		reach := max(r.toEdge(c.dx, c.dy)-2, 0)
		points = append(points, Point{r.x, r.y}, Point{r.x + reach*c.dx, r.y + reach*c.dy})
	}
	pillY := float32(-1)
	for _, m := range p.pills {
		if m.target == t {
			pillY = m.area.y
			addFront(m.area)
		}
	}
	endX, endY := c.at(c.length)
	for _, s := range p.Shapes {
		switch own := s.Spot >= 0 && p.Spots[s.Spot].Target == t; {
		case s.Color.A == 0:
		case s.Kind == Line && s.Y == pillY && s.Spot < 0 && s.X2 == endX && s.Y2 == endY && !s.Fade:
			points = append(points, Point{endX, endY})
		case own && s.Kind == Box:
			addFront(rect{s.X, s.Y, s.X2, s.Y2})
		case own && s.Kind == Line && s.Fade: // a trail
			points = append(points, Point{s.X2, s.Y2})
		case own && s.Kind == Line:
			points = append(points, Point{(s.X + s.X2) / 2, (s.Y + s.Y2) / 2})
		case own && s.Kind != Path:
			points = append(points, Point{s.X, s.Y})
		}
	}
	return points
}

// isBeyondCut reports whether a partition's line, or the handle of the link's own cut, is between
// the sender and a point.
func isBeyondCut(p *Picture, from, to int, c *course, q Point) bool {
	sender, receiver := &p.Places[from], &p.Places[to]
	if !p.net.apart(from, to) {
		return slices.ContainsFunc(p.Spots, func(s Spot) bool {
			return s.Target == Target{Kind: TargetCut, Node: min(sender.ID, receiver.ID),
				To: max(sender.ID, receiver.ID)} && (q.X-s.X)*c.dx+(q.Y-s.Y)*c.dy > 0
		})
	}
	way := segment{Point{c.x, c.y}, q}
	if p.lay.style == lanes {
		way.from.X, way.to.X = sender.box.x, sender.box.x
	} else if p.lay.style == grid {
		way.from = Point{sender.X, sender.Y}
	}
	return sender.box.distance(q.X, q.Y) > 0 && slices.ContainsFunc(p.rifts,
		func(line []Point) bool { return way.crossingsOf(line)%2 == 1 })
}
