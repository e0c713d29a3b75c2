package scene

import (
	"math"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// setColor returns the colour of the first (0) or second (1) set of servers in the spotlight. The
// two differ in brightness as well as in hue.
func (b *pen) setColor(which int) theme.Color {
	return [narration.MaxSets]theme.Color{b.t.Accent, b.t.Ink}[which]
}

// setFill is the opacity inside an outline. Where two sets overlap, the fills add up.
const setFill = 0.08

// drawSets draws an outline around each set of servers in the spotlight, behind all other shapes.
func (b *pen) drawSets() {
	for which, set := range b.v.Spotlight.Sets {
		for places := b.p.members(set); len(places) > 0; {
			n := len(places)
			if b.p.lay.style == lanes {
				n = b.p.runLength(places)
			} else if b.p.lay.style == grid {
				n = 1
			}
			b.drawHull(which, places[:n])
			places = places[n:]
		}
	}
}

// members returns the indexes in p.places of the servers in set, in the order in which they are
// drawn. The result is valid until the next call.
func (p *Picture) members(set []raft.NodeID) []int {
	p.scratch = p.scratch[:0]
	for _, id := range set {
		if i := p.lay.find(id); i >= 0 {
			p.scratch = append(p.scratch, i)
		}
	}
	if l := &p.lay; l.style == lanes {
		// SortFunc would add another sorting algorithm to each WebAssembly program.
		slices.SortStableFunc(p.scratch, func(i, j int) int { return l.row[i] - l.row[j] })
	}
	return p.scratch
}

// runLength returns the number of adjacent lanes at the start of a list.
func (p *Picture) runLength(places []int) (n int) {
	for n < len(places) && p.lay.row[places[n]] == p.lay.row[places[0]]+n {
		n++
	}
	return n
}

func (p *Picture) centroid(places []int) (c Point) {
	for _, i := range places {
		c.X += p.places[i].box.x / float32(len(places))
		c.Y += p.places[i].box.y / float32(len(places))
	}
	return c
}

// drawHull draws the convex hull of some servers. For each direction, it takes the corner that
// lies farthest in that direction.
func (b *pen) drawHull(which int, places []int) {
	const directions, corner = 48, 10
	first := b.begin()
	radius := corner + 4 + 4*float32(which)
	for d := range directions {
		dy, dx := sincos((float32(d) + 0.5) * 2 * math.Pi / directions)
		var farthest Point
		for j, i := range places {
			r := b.p.places[i].box.grown(-corner)
			q := Point{r.x + r.hw*dx/abs(dx), r.y + r.hh*dy/abs(dy)}
			if j == 0 || (q.X-farthest.X)*dx+(q.Y-farthest.Y)*dy > 0 {
				farthest = q
			}
		}
		b.at(farthest.X+radius*dx, farthest.Y+radius*dy)
	}
	c, middle := b.setColor(which), b.p.centroid(places)
	b.end(first, Shape{Kind: Poly, X: middle.X, Y: middle.Y, Color: c.Alpha(setFill)})
	b.at(b.p.Points[first].X, b.p.Points[first].Y)
	b.end(first, Shape{Kind: Path, W: 2, Color: c, Round: true})
}

// labelSets writes the size of each set of servers, such as "3 of 5", inside its outline.
func (b *pen) labelSets() {
	p := b.p
	for which, set := range b.v.Spotlight.Sets {
		places := p.members(set)
		if len(places) == 0 {
			continue
		}
		at := p.centroid(places)
		if p.lay.style == lanes {
			at.X = p.lay.trafficEnd - 50
		}
		b.tag(at.X, at.Y, 200, b.setColor(which), b.t.Card, p.say.Share(len(places), len(p.places)))
	}
}
