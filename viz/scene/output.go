package scene

import "slices"

// layer says what a shape is in front of. Within a layer, later shapes cover earlier ones.
type layer uint8

// The layers, from back to front.
const (
	networkLayer layer = iota // the background, the links and the visitor's card
	serverLayer
	pathLayer    // the lines along which messages move
	messageLayer // messages that are icons or entries
	queueLayer   // messages that wait, and the labels of messages
	labelLayer
	frontLayer   // messages that must be read, or that are too large to pass behind a label
	overlayLayer // the legend, the stroke of a tool and the tooltip
	layerCount
)

// draft is a shape that has been drawn, and is not yet in Picture.Shapes.
type draft struct {
	Shape
	layer layer
}

// publishShapes fills p.Shapes with the drafts, in a stable order by layer.
func (p *Picture) publishShapes() {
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
		if p.view.Playing && s.Spot >= 0 {
			spot := &p.Spots[s.Spot]
			s.Moving = spot.Target.Kind == TargetFlight ||
				spot.Target.Kind == TargetRequest && spot.HW > 0
		}
	}
}
