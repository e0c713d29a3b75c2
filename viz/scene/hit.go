package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// slack is how far beside a small thing a pointer may be, in CSS pixels.
const slack = 7

// Hit tells what a picture shows at a place: the nearest, and of two things that are both under the
// place the smaller one. A link is hit only where nothing else is, or where it crosses a lane. A
// message with words keeps part of its slack over a server, because it is lower than a finger.
func Hit(p *Picture, x, y float32) Target { return hit(p, x, y, slack) }

// Touch is Hit for a finger.
func Touch(p *Picture, x, y float32) Target { return hit(p, x, y, theme.FingerSize-8) }

func hit(p *Picture, x, y, slack float32) Target {
	var best, link, words Target
	bestAway, bestR, linkAway, wordsAway := float32(1e9), float32(1e9), float32(1e9), float32(1e9)
	for i := range p.Spots {
		s := &p.Spots[i]
		if s.Target.Kind == Nothing { // see reserveButton
			continue
		}
		away := max(s.distance(x, y), 0)
		// A card is large enough without slack, and a stroke must be able to start between two.
		if away > slack*p.Scale || away > 0 && s.Target.Kind == TargetNode && s.HW > 0 {
			continue
		}
		if s.Target.Kind == TargetLink {
			if away < linkAway {
				link, linkAway = s.Target, away
			}
			continue
		}
		if s.Target.Kind == TargetFlight && s.HW > 0 && away <= slack*p.Scale/4 &&
			away < wordsAway {
			words, wordsAway = s.Target, away
		}
		if away < bestAway || away == bestAway && s.R+s.HW <= bestR {
			best, bestAway, bestR = s.Target, away, s.R+s.HW
		}
	}
	if best.Kind == TargetNode && words.Kind != Nothing {
		return words
	}
	if best.Kind == Nothing || best.Kind == TargetNode && p.lay.style == lanes && linkAway == 0 {
		return link
	}
	return best
}

// distance returns how far a point is outside of the spot.
func (s *Spot) distance(x, y float32) float32 {
	if s.HW > 0 || s.HH > 0 {
		return rect{s.X, s.Y, s.HW, s.HH}.distance(x, y) - s.R
	}
	return far(x, y, s.X, s.Y, s.X2, s.Y2) - s.R
}

// Near reports whether a place is still as good as on a target, with a hand's breadth of room
// around what is small and moves.
func Near(p *Picture, t Target, x, y float32) bool {
	for i := range p.Spots {
		if s := &p.Spots[i]; s.Target == t {
			return s.distance(x, y) <= 3*slack*p.Scale
		}
	}
	return false
}

// Crossed appends the links that a stroke crosses, each once, with From on the left side of the
// stroke and To on its right, as seen by who draws it.
func Crossed(p *Picture, stroke []Point, dst []Pair) []Pair {
	stroke = p.strokeInUnits(stroke)
	for i := range p.places {
		for j := i + 1; j < len(p.places); j++ {
			if pair, _, ok := p.crossing(i, j, stroke); ok {
				dst = append(dst, pair)
			}
		}
	}
	return dst
}

// crossing reports whether a stroke cuts the link between two places in the current layout.
func (p *Picture) crossing(i, j int, stroke []Point) (pair Pair, at Point, ok bool) {
	if p.lay.style == lanes {
		return p.crossingLanes(i, j, stroke)
	}
	return crossing(&p.places[i], &p.places[j], stroke)
}

// crossing tells whether, where and which way around a stroke crosses the link of two nodes.
func crossing(x, y *Place, stroke []Point) (pair Pair, at Point, ok bool) {
	a, b := Point{x.X, x.Y}, Point{y.X, y.Y}
	for i := 1; i < len(stroke); i++ {
		c, d := stroke[i-1], stroke[i]
		t, met := meets(a, b, c, d)
		if !met {
			continue
		}
		pair = Pair{From: x.ID, To: y.ID}
		// On a screen, where y grows downwards, what is left of a stroke has a negative product.
		if (d.X-c.X)*(a.Y-c.Y)-(d.Y-c.Y)*(a.X-c.X) > 0 {
			pair.From, pair.To = pair.To, pair.From
		}
		return pair, Point{a.X + (b.X-a.X)*t, a.Y + (b.Y-a.Y)*t}, true
	}
	return pair, at, false
}

// Inside appends the nodes whose middle a closed loop holds, by ID.
func Inside(p *Picture, loop []Point, dst []raft.NodeID) []raft.NodeID {
	for i := range p.Places {
		if within(p.Places[i].X, p.Places[i].Y, loop) {
			dst = append(dst, p.Places[i].ID)
		}
	}
	return dst
}

func within(x, y float32, loop []Point) (in bool) {
	for i := range loop {
		a, b := loop[i], loop[(i+1)%len(loop)]
		if (a.Y > y) != (b.Y > y) && x < a.X+(b.X-a.X)*(y-a.Y)/(b.Y-a.Y) {
			in = !in
		}
	}
	return in
}

// caught reports whether the loop that is being drawn holds a node.
func (b *pen) caught(pl *Place) bool {
	return b.v.Tool == ToolLasso && len(b.v.Drag) > 2 && within(pl.X, pl.Y, b.v.Drag)
}

// drawDrag draws the stroke of the knife, or the loop of the lasso, so far.
func (b *pen) drawDrag() {
	if len(b.v.Drag) < 2 || b.v.Tool != ToolKnife && b.v.Tool != ToolLasso {
		return
	}
	c := b.t.Accent
	f := b.begin()
	b.p.Points = append(b.p.Points, b.v.Drag...)
	if b.v.Tool == ToolLasso {
		b.at(b.v.Drag[0].X, b.v.Drag[0].Y)
		b.end(f, Shape{Kind: Path, W: 2.2, Dash: 6, Gap: 6, Color: c, Round: true})
		return
	}
	b.end(f, Shape{Kind: Path, W: 6, Color: c.Alpha(0.18), Round: true})
	f = b.begin()
	b.p.Points = append(b.p.Points, b.v.Drag...)
	b.end(f, Shape{Kind: Path, W: 2.4, Color: c, Round: true})
	for i := range b.p.places {
		for j := i + 1; j < len(b.p.places) && len(b.p.places) <= maxDetailed; j++ {
			if pair, at, ok := b.p.crossing(i, j, b.v.Drag); ok {
				b.drawNick(pair, at)
			}
		}
	}
}

// drawNick marks a link that the stroke would cut.
func (b *pen) drawNick(pair Pair, at Point) {
	if !b.v.OneWay {
		b.disc(at.X, at.Y, 5, b.t.Card)
		b.ring(at.X, at.Y, 5, 2, b.t.Accent)
		return
	}
	from, to := b.p.lay.find(pair.From), b.p.lay.find(pair.To)
	if from < 0 || to < 0 {
		return
	}
	x, y := &b.p.places[from], &b.p.places[to]
	d := max(hypot(y.X-x.X, y.Y-x.Y), 1)
	dx, dy := (y.X-x.X)/d, (y.Y-x.Y)/d
	b.arrow(at.X-dx*26, at.Y-dy*26, at.X-dx*2, at.Y-dy*2, b.t.Accent)
}
