package scene

// This file turns what the steps have drawn into the exported fields of a Picture. It is the only
// place that orders shapes, and that converts between units and device pixels.

import "slices"

// layer says what a shape is in front of. Within a layer, later shapes cover earlier ones.
type layer uint8

// The layers, from back to front.
const (
	networkLayer layer = iota // the background, the links and the visitor's card
	serverLayer
	pathLayer    // the lines along which messages move
	messageLayer // messages that are icons
	queueLayer   // messages that wait, and the labels of messages
	labelLayer
	frontLayer   // messages that have text: entries, snapshots and words
	overlayLayer // the legend, the stroke of a tool and the tooltip
	layerCount
)

// draft is a shape that has been drawn in units, and is not yet in Picture.Shapes.
type draft struct {
	Shape
	layer    layer
	fontSize float32
}

// publish fills the exported fields of the picture, in device pixels.
func (p *Picture) publish() {
	unit, origin := p.lay.unit, Point{p.view.Lens.X, p.view.Lens.Y}
	p.Scale = p.lay.scale * p.lay.spread
	p.publishShapes(unit, origin)
	for i, q := range p.Points {
		p.Points[i] = Point{q.X*unit - origin.X, q.Y*unit - origin.Y}
	}
	for i := range p.Spots {
		s := &p.Spots[i]
		s.X, s.Y = s.X*unit-origin.X, s.Y*unit-origin.Y
		s.X2, s.Y2 = s.X2*unit-origin.X, s.Y2*unit-origin.Y
		s.R *= unit
		s.HW, s.HH = s.HW*unit, s.HH*unit
	}
	p.Places = append(p.Places[:0], p.places...)
	for i := range p.Places {
		p.Places[i].transform(unit, origin)
	}
	for i := range p.Sides {
		a := &p.Sides[i]
		r := a.label.scaled(unit)
		a.X, a.Y = r.x-origin.X, r.y-origin.Y
		a.W, a.H = r.hw, r.hh
	}
}

// publishShapes fills p.Shapes with the drafts, in a stable order by layer.
func (p *Picture) publishShapes(unit float32, origin Point) {
	var next [layerCount + 1]int // the index in p.Shapes of the next shape of each layer
	for i := range p.drafts {
		next[p.drafts[i].layer+1]++
	}
	for l := range layerCount {
		next[l+1] += next[l]
	}

	p.Shapes = slices.Grow(p.Shapes[:0], len(p.drafts))[:len(p.drafts)]
	for i := range p.drafts {
		d := &p.drafts[i]
		s := &p.Shapes[next[d.layer]]
		next[d.layer]++
		*s = d.Shape

		s.X, s.Y = s.X*unit-origin.X, s.Y*unit-origin.Y
		s.X2, s.Y2 = s.X2*unit, s.Y2*unit
		if s.Kind == Line { // in other shapes, these fields are a size
			s.X2, s.Y2 = s.X2-origin.X, s.Y2-origin.Y
		}
		s.R *= unit
		s.W *= unit
		s.Dash *= unit
		s.Gap *= unit
		s.Size = int32(d.fontSize*unit + 0.01) // round down, or the text could be too wide

		if p.view.Playing && s.Spot >= 0 {
			spot := &p.Spots[s.Spot]
			s.Moving = spot.Target.Kind == TargetFlight ||
				(spot.Target.Kind == TargetRequest && spot.HW > 0)
		}
	}
}

// transform multiplies all lengths of a place by a factor, and then subtracts origin.
func (pl *Place) transform(factor float32, origin Point) {
	pl.X, pl.Y = pl.X*factor-origin.X, pl.Y*factor-origin.Y
	pl.R *= factor
	for _, r := range [...]*rect{&pl.box, &pl.header, &pl.badge, &pl.log} {
		*r = rect{r.x*factor - origin.X, r.y*factor - origin.Y, r.hw * factor, r.hh * factor}
	}
}

// inUnits converts a position on the canvas from device pixels to units.
func (p *Picture) inUnits(q Point) Point {
	return Point{(q.X + p.view.Lens.X) / p.lay.unit, (q.Y + p.view.Lens.Y) / p.lay.unit}
}

// strokeInUnits converts each point of a stroke. The result is valid until the next call.
func (p *Picture) strokeInUnits(stroke []Point) []Point {
	p.drag = p.drag[:0]
	for _, q := range stroke {
		p.drag = append(p.drag, p.inUnits(q))
	}
	return p.drag
}
