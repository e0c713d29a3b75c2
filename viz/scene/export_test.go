package scene

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// Overlaps lists the texts that overlap other texts or a server, or extend beyond the canvas.
func Overlaps(p *Picture) (found []string) {
	p = inUnits(p)
	if len(p.glide.was) > 0 {
		return nil // the servers are moving to new positions
	}
	type box struct {
		x, y, w, h float32
		text       string
	}
	var boxes []box
	for i := range p.Shapes {
		s := &p.Shapes[i]
		if s.Kind != Text || s.Text == "" || s.Color.A < 60 || s.Text == "?" {
			continue
		}
		if s.Spot >= 0 && p.Spots[s.Spot].Target.Kind == TargetFlight && onCard(p, i) {
			continue // a message in flight may cover other shapes
		}
		half := p.textWidth(s.Text, fontSize(p, s), s.Bold) / 2
		b := box{s.X, s.Y, half * 0.92, fontSize(p, s) * 0.36, s.Text}
		switch s.Align {
		case FromLeft:
			b.x += half
		case ToRight:
			b.x -= half
		}
		for _, o := range boxes {
			if overlap(o.x-b.x, o.y-b.y, o.w+b.w, o.h+b.h) > 1 {
				found = append(found, fmt.Sprintf("%s / %s", digits(o.text), digits(b.text)))
			}
		}
		boxes = append(boxes, b)
		if b.x-b.w < -2 || b.x+b.w > p.Width+2 || b.y-b.h < -2 || b.y+b.h > p.Height+2 {
			found = append(found, digits(b.text)+" leaves the stage")
		}
		for k := range p.Places {
			badge := p.Places[k].badge
			pl := Place{X: badge.x, Y: badge.y, R: badge.hw}
			inside := hypot(b.x-pl.X, b.y-pl.Y) < pl.R
			dx, dy := max(max(b.x-pl.X, pl.X-b.x)-b.w, 0), max(max(b.y-pl.Y, pl.Y-b.y)-b.h, 0)
			if !inside && hypot(dx, dy) < pl.R-2 {
				found = append(found, digits(b.text)+" / a node")
			}
		}
	}
	return found
}

// LogArea returns the centre and half the size of a server's log.
func LogArea(p *Picture, id raft.NodeID) (x, y, hw, hh float32) {
	r := p.Places[p.lay.find(id)].log
	return r.x, r.y, r.hw, r.hh
}

// SlotAt returns the centre of the column that shows an index in a server's log.
func SlotAt(p *Picture, id raft.NodeID, i raft.Index) (x, y float32) {
	b := pen{p: p}
	r := b.slot(p.lay.find(id), i).scaled(p.lay.unit)
	return r.x, r.y
}

// ValuesOf returns the values that a server would show and the number of its keys.
func ValuesOf(p *Picture, n *trace.NodeState, b *trace.Bodies) (texts []string, keys int, ok bool) {
	s := &trace.State{}
	p.say.Observe(narration.Moment{State: s, Assessment: assessment.Of(s), Bodies: b}, 0)
	p.say.Explain(narration.Detail{Still: true})
	if v := p.say.ValuesOf(n); v != nil {
		return v.Texts, v.Keys, true
	}
	return nil, 0, false
}

// onCard reports whether a text is drawn on a filled box that belongs to the same Target.
func onCard(p *Picture, text int) bool {
	t := &p.Shapes[text]
	for i := text - 1; i >= 0 && p.Shapes[i].Spot == t.Spot; i-- {
		s := &p.Shapes[i]
		if s.Kind == Box && s.W == 0 && (rect{s.X, s.Y, s.X2, s.Y2}).distance(t.X, t.Y) == 0 {
			return true
		}
	}
	return false
}

func digits(s string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return '#'
		}
		return r
	}, s)
}

// LabelsCovering returns how many messages have words, and those words that cover another text.
func LabelsCovering(p *Picture) (labels int, covering []string) {
	p = inUnits(p)
	all := slices.Clone(p.pills)
	if f := p.traffic.labelled.flight; f != nil {
		text, _ := p.say.MessageText(&f.Message, false)
		for i, s := range p.Shapes {
			if s.Text == text && s.Spot < 0 {
				all = append(all, pill{text: text, area: filledArea(p, &p.Shapes[i-1])})
			}
		}
	}
	for _, l := range all {
		labels++
		for _, s := range p.Shapes {
			r := rect{s.X, s.Y, p.textWidth(s.Text, fontSize(p, &s), s.Bold) / 2, fontSize(p, &s) / 2}
			r.x += [...]float32{Centred: 0, FromLeft: r.hw, ToRight: -r.hw}[s.Align]
			own := s.Text == l.text && s.Y == l.area.y
			if s.Kind == Text && s.Text != "" && !own && r.overlap(l.area) > 0 {
				covering = append(covering, l.text+" / "+s.Text)
			}
		}
	}
	return labels, covering
}

// BadgeAt returns the centre of the badge with a server's name.
func BadgeAt(p *Picture, id raft.NodeID) (x, y float32) {
	r := p.Places[p.lay.find(id)].badge
	return r.x, r.y
}

// HasRuleName reports whether the rule that a bug disables has a name.
func HasRuleName(bug string) bool { return status.RuleName(bug) != "" }

// Exits returns the indexes of the entries that are falling out of a log or folding into a snapshot.
func Exits(p *Picture) (indexes []raft.Index) {
	for _, e := range p.exits {
		indexes = append(indexes, e.index)
	}
	return indexes
}

// CutBetween reports whether the line of a partition runs between a server and a point.
func CutBetween(p *Picture, id raft.NodeID, x, y float32) bool {
	q := p.inUnits(Point{x, y})
	_, _, ok := crossing(&p.places[p.lay.find(id)], &Place{X: q.X, Y: q.Y}, p.rifts[0])
	return ok
}

// Pill describes a message that is drawn as words.
type Pill struct {
	Text     string
	Target   Target
	X, Y, HH float32
}

// Pills returns the messages that are drawn as words.
func Pills(p *Picture) (all []Pill) {
	for _, l := range p.pills {
		r := l.area.scaled(p.lay.unit)
		all = append(all, Pill{l.text, l.target, r.x, r.y, r.hh})
	}
	return all
}

// SideIntrudes reports whether a side's label is on a partition's line or in another side's lane.
func SideIntrudes(p *Picture, a *Side) bool {
	r := a.label
	return a.W > 0 && (slices.ContainsFunc(p.places, func(pl Place) bool {
		return !slices.Contains(a.Nodes, pl.ID) && r.touches(pl.box)
	}) || slices.ContainsFunc(p.rifts, func(q []Point) bool { return abs(q[0].Y-r.y) < r.hh }))
}

// TickedTexts lists the texts that the tick of a committed entry touches.
func TickedTexts(p *Picture) (found []string) {
	p = inUnits(p)
	for _, tick := range p.Shapes {
		if tick.Kind != Path || tick.Count != 3 || tick.W != 1.3 {
			continue
		}
		q := p.Points[tick.First:]
		r := rectAt(q[0].X, q[2].Y, q[2].X-q[0].X, q[1].Y-q[2].Y).grown(tick.W / 2)
		for _, s := range p.Shapes {
			size := fontSize(p, &s)
			if s.Kind == Text && s.Align == Centred &&
				r.touches(rect{s.X, s.Y, p.textWidth(s.Text, size, s.Bold) / 2, 0.36 * size}) {
				found = append(found, s.Text)
			}
		}
	}
	return found
}

// Seated returns the names that are written in a server's seats, from left to right, with a bar
// after those of the majority. It returns "none" if the server has no seats.
func Seated(p *Picture, id raft.NodeID) string {
	p = inUnits(p)
	b, seats := pen{p: p}, &p.servers[p.lay.find(id)].seats
	if !seats.shown() {
		return "none"
	}
	var names []string
	for i := range seats.Of {
		if i == seats.Needs {
			names = append(names, "|")
		}
		name := "_"
		for _, s := range p.Shapes {
			if b.seat(seats, i).distance(s.X, s.Y) > 0 || s.Spot >= 0 {
				continue
			}
			if s.Kind == Text {
				name = s.Text
			} else if s.Kind == Line && s.Round {
				name = "x"
			}
		}
		names = append(names, name)
	}
	return strings.Join(names, " ")
}

// HeaderFill returns the colour with which a server's header is filled.
func HeaderFill(p *Picture, id raft.NodeID) (fill theme.Color) {
	p = inUnits(p)
	pl := p.Places[p.lay.find(id)]
	for _, s := range p.Shapes {
		if r := filledArea(p, &s); s.Kind == Box && (r == pl.box || r == pl.header) {
			fill = s.Color
		}
	}
	return fill
}

// OnSeats reports whether a point is on the seats of a server.
func OnSeats(p *Picture, id raft.NodeID, x, y float32) bool {
	q := p.inUnits(Point{x, y})
	return p.servers[p.lay.find(id)].seats.area.distance(q.X, q.Y) == 0
}
