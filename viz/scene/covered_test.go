package scene

import (
	"fmt"
	"slices"
)

// Covered lists the faults of a paused picture: texts that leave the stage, overlap another text
// or lie under a filled shape, and messages that overlap each other or a text.
func Covered(p *Picture) (faults []string) {
	p = inUnits(p)
	type item struct {
		*Shape
		area rect
	}
	var texts, messages []item
	stage := rectAt(0, 0, p.Width, p.Height)
	check := func(over item, all []item, ownToo bool) {
		for _, under := range all {
			if over.area.touches(under.area) && over.area.overlap(under.area) > p.Scale &&
				(ownToo || over.Spot != under.Spot) {
				faults = append(faults, fmt.Sprintf("%v %q covers %v %q at %.0f, %.0f",
					over.Kind, over.Text, under.Kind, under.Text, over.area.x, over.area.y))
			}
		}
	}
	for i := range p.Shapes {
		s := &p.Shapes[i]
		next := item{s, filledArea(p, s)}
		if next.area.hw == 0 || s.Color.A == 0 {
			continue
		}
		check(next, texts, true)
		isMessage := s.Spot >= 0 && p.Spots[s.Spot].Target.Kind == TargetFlight &&
			next.area.hh > 3 // a dot stands for a message for which there is no space
		if isMessage || s.Kind == Text {
			check(next, messages, false)
			if next.area.inside(stage) != next.area {
				faults = append(faults, fmt.Sprintf("%v %q leaves the stage", s.Kind, s.Text))
			}
		}
		if s.Kind == Text {
			texts = append(texts, next)
		} else if isMessage {
			messages = append(messages, next)
		}
	}
	return faults
}

// filledArea returns the area of a text's letters or of a filled shape, and zero for a stroke.
func filledArea(p *Picture, s *Shape) rect {
	switch {
	case s.Kind == Text:
		half := p.textWidth(s.Text, fontSize(p, s), s.Bold) / 2
		shift := [...]float32{Centred: 0, FromLeft: half, ToRight: -half}[s.Align]
		return rect{s.X + shift, s.Y, half, 0.4 * fontSize(p, s)}
	case s.W != 0:
	case s.Kind == Box:
		return rect{s.X, s.Y, s.X2, s.Y2}
	case s.Kind == Disc:
		return rect{s.X, s.Y, 0.8 * s.R, 0.8 * s.R}
	case s.Kind == Poly:
		lo, hi := p.Points[s.First], p.Points[s.First]
		for _, q := range p.Points[s.First:][:s.Count] {
			lo, hi = Point{min(lo.X, q.X), min(lo.Y, q.Y)}, Point{max(hi.X, q.X), max(hi.Y, q.Y)}
		}
		return rectAt(lo.X, lo.Y, hi.X-lo.X, hi.Y-lo.Y).grown(-p.Scale)
	}
	return rect{}
}

// Intrusions lists the labels of a paused picture that lie on a server that they are not about, on
// the line of a partition, on the mark of the visitor's write, or on their own outline.
func Intrusions(p *Picture) (faults []string) {
	p = inUnits(p)
	report := func(text, what string) { faults = append(faults, fmt.Sprintf("%q %s", text, what)) }
	var marks []rect
	for i := range p.Shapes {
		s := &p.Shapes[i]
		if s.Color.A == 0 {
			continue
		}
		if s.Kind == Disc && s.W == 0 && s.R == 6 && s.Color == p.view.Theme.Card {
			marks = append(marks, rect{s.X, s.Y, 0.8 * s.R, 0.8 * s.R})
		}
		if s.Kind != Text {
			continue
		}
		letters := filledArea(p, s)
		plate, outline := backgroundOf(p, i)
		if outline != nil && letters.hw > outline.X2-outline.W+0.5 {
			report(s.Text, "touches its outline")
		}
		area := letters
		if plate != nil {
			area = filledArea(p, plate)
		}
		isCell := slices.ContainsFunc(p.traffic.cells, func(c flyingCell) bool {
			return s.Spot >= 0 && p.Spots[s.Spot].Target == targetOf(c.flight)
		})
		if isCell || isServersOwn(p, s, area, plate) {
			continue
		}
		area = area.grown(-p.Scale)
		for j := range p.Places {
			if pl := &p.Places[j]; area.touches(pl.box) && !mayCover(p, s, area, pl) {
				report(s.Text, fmt.Sprint("covers the card of ", pl.ID))
			}
		}
		if slices.ContainsFunc(marks, area.touches) {
			report(s.Text, "covers the mark of a write")
		}
		if s.Text != p.partitionText() && coversPartition(p, area) {
			report(s.Text, "covers the line of the partition")
		}
	}
	for _, s := range p.Spots {
		for _, pl := range p.Places {
			if t := s.Target; t.Kind == TargetCut && pl.ID != t.Node && pl.ID != t.To &&
				pl.box.distance(s.X, s.Y) == 0 {
				report(fmt.Sprint("cut ", t.Node, "–", t.To), fmt.Sprint("is on the card of ", pl.ID))
			}
		}
	}
	return faults
}

// backgroundOf returns the filled box and the outline that were drawn for a text, or nil.
func backgroundOf(p *Picture, text int) (plate, outline *Shape) {
	t := filledArea(p, &p.Shapes[text])
	for i := text - 1; i >= max(text-4, 0) && plate == nil; i-- {
		s := &p.Shapes[i]
		if s.Kind != Box || (rect{s.X, s.Y, s.X2, s.Y2}).distance(t.x, t.y) > 0 {
			continue
		}
		if s.W == 0 {
			plate = s
		} else {
			outline = s
		}
	}
	return plate, outline
}

// isServersOwn reports whether a text is a part of a server's card. Labels are not: they have the
// background of the stage, or stand for a message or a side.
func isServersOwn(p *Picture, text *Shape, area rect, plate *Shape) bool {
	if pillAt(p, text) != nil || sideAt(p, text) != nil ||
		text.Spot >= 0 && p.Spots[text.Spot].Target.Kind == TargetRequest {
		return false
	}
	onStage := plate != nil && plate.Color.Alpha(0) == p.view.Theme.Stage.Alpha(0)
	isLost := plate != nil && plate.Color == p.view.Theme.Broken // it hangs out of its log
	return slices.ContainsFunc(p.Places, func(pl Place) bool {
		if onStage {
			return holds(pl.log, area) && (area == pl.log || p.say.Incoming(p.say.State.Node(pl.ID)).Offset > 0)
		}
		return holds(pl.box, area) || isLost && pl.box.distance(area.x, area.top()) == 0
	})
}

// mayCover reports whether a label may lie on a server. A message may lie on its sender and its
// receiver, and on the area that lanes leave for messages. The label of a side may be written into
// the lane of a server that it counts.
func mayCover(p *Picture, text *Shape, area rect, pl *Place) bool {
	if p.lay.style != lanes {
		return false
	}
	if m := pillAt(p, text); m != nil {
		return p.Places[m.from].ID == pl.ID || p.Places[m.to].ID == pl.ID ||
			area.left() >= p.lay.traffic
	}
	if a := sideAt(p, text); a != nil {
		return slices.Contains(a.named, pl.ID) && holds(pl.box, area)
	}
	return text.Spot >= 0 && p.Spots[text.Spot].Target.Node == pl.ID
}

func holds(outer, inner rect) bool {
	return abs(outer.x-inner.x)+inner.hw <= outer.hw+1 && abs(outer.y-inner.y)+inner.hh <= outer.hh+1
}

func pillAt(p *Picture, text *Shape) *pill {
	for i := range p.pills {
		if m := &p.pills[i]; m.text == text.Text && m.area.distance(text.X, text.Y) == 0 {
			return m
		}
	}
	return nil
}

func sideAt(p *Picture, text *Shape) *Side {
	for i := range p.Sides {
		if a := &p.Sides[i]; a.W > 0 && a.X == text.X && a.Y == text.Y {
			return a
		}
	}
	return nil
}

// coversPartition reports whether the line of a partition passes through an area.
func coversPartition(p *Picture, r rect) bool {
	for _, s := range p.scars {
		for i := 1; i < len(s.pts); i++ {
			from, to := s.pts[i-1], s.pts[i]
			dx, dy, length := direction(from.X, from.Y, to.X, to.Y)
			for d := float32(0); d < length; d += 2 {
				if r.distance(from.X+d*dx, from.Y+d*dy) == 0 {
					return true
				}
			}
		}
	}
	return false
}
