package sequencetest

// This file defines the geometry of a picture, in CSS pixels.

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/sequence"
)

// halfStroke is the distance from the middle of an arrow's line to its edge.
const halfStroke = 0.7

// figure is the content of one svg element.
type figure struct {
	frame      bounds
	background string
	shapes     []*shape // in the order in which they are painted
	lines      []*line
	lifelines  []float64       // their x coordinates
	events     map[string]bool // the ordinals that a click can select
}

func (f *figure) add(kind shapeKind, b bounds) *shape {
	s := &shape{kind: kind, bounds: b, layer: len(f.shapes)}
	f.shapes = append(f.shapes, s)
	return s
}

// texts returns all texts, in the order in which they are painted.
func (f *figure) texts() (texts []string) {
	for _, s := range f.shapes {
		if s.kind == textShape {
			texts = append(texts, s.text)
		}
	}
	return texts
}

type shapeKind uint8

const (
	textShape     shapeKind = iota
	segmentShape            // a straight part of an arrow
	markShape               // an arrowhead, a cross, a dot or a ring
	ruleShape               // any other line, such as a bracket
	lifelineShape           // a part of a lifeline, or a client's bar
	boxShape
	frameShape    // another opaque rectangle with a border: a chip, a card or a banner
	backdropShape // an opaque rectangle without a border
)

type shape struct {
	kind shapeKind
	bounds
	layer int // its index in figure.shapes
	text  string
	line  *line // of a segment or a mark
	// behind has, for a text, the lifelines and opaque rectangles that are painted behind it.
	behind []*shape
}

func (s *shape) String() string {
	names := [...]string{fmt.Sprintf("text %q", s.text), "line", "end of a line", "rule",
		"lifeline", "box", "frame", "backdrop"}
	return fmt.Sprintf("the %s at %.0f", names[s.kind], s.bounds)
}

func (s *shape) isOpaque() bool { return s.kind >= boxShape }

// line is a drawn arrow.
type line struct {
	points             []point // its start, its corners and its tip
	rings              []point
	isDashed, hasCross bool
	arrow              *sequence.Arrow // nil until it has been matched
}

func (l *line) tip() point { return l.points[len(l.points)-1] }

type point struct{ x, y float64 }

func (p point) isAlignedWith(q point) bool { return p.x == q.x || p.y == q.y }

type bounds struct{ left, top, right, bottom float64 }

func boundsOf(points ...point) bounds {
	b := bounds{points[0].x, points[0].y, points[0].x, points[0].y}
	for _, p := range points[1:] {
		b = bounds{min(b.left, p.x), min(b.top, p.y), max(b.right, p.x), max(b.bottom, p.y)}
	}
	return b
}

func (b bounds) centre() point { return point{(b.left + b.right) / 2, (b.top + b.bottom) / 2} }

// length returns the longer side.
func (b bounds) length() float64 { return max(b.right-b.left, b.bottom-b.top) }

func (b bounds) grown(by float64) bounds {
	return bounds{b.left - by, b.top - by, b.right + by, b.bottom + by}
}

func (b bounds) overlaps(o bounds) bool {
	return b.left < o.right && o.left < b.right && b.top < o.bottom && o.top < b.bottom
}

func (b bounds) intersection(o bounds) bounds {
	return bounds{max(b.left, o.left), max(b.top, o.top), min(b.right, o.right),
		min(b.bottom, o.bottom)}
}

func (b bounds) contains(o bounds) bool {
	return b.left <= o.left && o.right <= b.right && b.top <= o.top && o.bottom <= b.bottom
}
