package sequencetest

// This file reads the shapes of a picture from its SVG. It scans the tags itself, because
// encoding/xml would take most of the time of the random runs.

import (
	"html"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/viz/scene"
)

// The extent of a text in a wide font, as multiples of the font size.
const (
	fontWidth   = 1.05
	fontAscent  = 0.85
	fontDescent = 0.22
)

// element is a parsed SVG element. Its attributes include those of its ancestors.
type element struct {
	name, attributes string
	offset, fontSize float64 // offset is the vertical translation
	line             *line   // the arrow to which it belongs, or nil
	text             *shape  // the text to which it belongs, or nil
	anchor           float64 // the part of that text that is left of its x
}

func (e *element) get(name string) string {
	_, rest, _ := strings.Cut(e.attributes, " "+name+`="`)
	value, _, _ := strings.Cut(rest, `"`)
	return value
}

func (e *element) number(name string) float64 {
	value := e.get(name)
	if value == "" {
		return 0
	}
	n, _ := strconv.ParseFloat(value, 64)
	return n
}

// readFigure returns the shapes of a well-formed svg element.
func readFigure(svg string) *figure {
	f, open := &figure{events: map[string]bool{}}, []element{{}}
	for part := range strings.SplitSeq(svg[1:], "<") {
		tag, content, _ := strings.Cut(part, ">")
		if tag[0] == '/' {
			open = open[:len(open)-1]
			continue
		}
		e := open[len(open)-1]
		e.name, _, _ = strings.Cut(tag, " ")
		e.attributes = tag[len(e.name):]
		for ordinal := range strings.FieldsSeq(e.get("data-events")) {
			f.events[ordinal] = true
		}
		f.read(&e, content)
		if !strings.HasSuffix(tag, "/") {
			open = append(open, e)
		}
	}
	return f
}

func (f *figure) read(e *element, content string) {
	switch e.name {
	case "svg":
		f.frame = bounds{0, 0, e.number("width"), e.number("height")}
		e.fontSize = e.number("font-size")
	case "g":
		f.readGroup(e)
	case "text", "tspan":
		f.readText(e, html.UnescapeString(content))
	case "rect":
		f.readRectangle(e)
	case "path":
		f.readPath(e)
	case "circle":
		centre := point{e.number("cx"), e.number("cy") + e.offset}
		f.add(markShape, boundsOf(centre).grown(e.number("r"))).line = e.line
		if e.line != nil && e.get("fill") != "currentColor" {
			e.line.rings = append(e.line.rings, centre)
		}
	}
}

func (f *figure) readGroup(e *element) {
	if size := e.number("font-size"); size > 0 {
		e.fontSize = size
	}
	for _, p := range pointsIn(e.get("transform"), 0) {
		e.offset += p.y
	}
	if e.get("stroke") == "currentColor" {
		e.line = &line{}
		f.lines = append(f.lines, e.line)
	}
}

var anchors = map[string]float64{"middle": 0.5, "end": 1}

func (f *figure) readText(e *element, content string) {
	if e.name == "text" {
		x, y := e.number("x"), e.number("y")+e.offset
		e.text = f.add(textShape,
			bounds{x, y - fontAscent*e.fontSize, x, y + fontDescent*e.fontSize})
		e.anchor = anchors[e.get("text-anchor")]
	}
	isBold := e.get("font-weight") != ""
	width := e.fontSize * float64(scene.EstimateWidth(content, fontWidth, isBold))
	e.text.text += content
	e.text.left -= width * e.anchor
	e.text.right += width * (1 - e.anchor)
}

func (f *figure) readRectangle(e *element) {
	x, y := e.number("x"), e.number("y")+e.offset
	fill := e.get("fill")
	b := bounds{x, y, x + e.number("width"), y + e.number("height")}
	const maxBarWidth = 8
	switch {
	case e.get("class") == "background":
		f.background = fill
	case len(fill) != len("#rrggbb"): // it is not opaque
	case e.get("data-box") != "":
		f.add(boxShape, b)
	case e.get("stroke") == "":
		f.add(backdropShape, b)
	case b.right-b.left <= maxBarWidth:
		f.add(lifelineShape, b)
	default:
		f.add(frameShape, b)
	}
}

func (f *figure) readPath(e *element) {
	if e.get("pointer-events") != "" { // it is invisible
		return
	}
	points := pointsIn(e.get("d"), e.offset)
	b := boundsOf(points...)
	switch {
	case e.line != nil && e.line.points == nil:
		f.readLine(e, points)
	case e.line != nil:
		f.add(markShape, b).line = e.line
		e.line.hasCross = len(points) == 2
	case b.left == b.right && (b.top == e.offset || slices.Contains(f.lifelines, b.left)):
		if !slices.Contains(f.lifelines, b.left) {
			f.lifelines = append(f.lifelines, b.left)
		}
		reach := max(e.number("stroke-width"), 1) / 2
		f.add(lifelineShape, bounds{b.left - reach, b.top, b.right + reach, b.bottom})
	default:
		for i, p := range points[1:] {
			if p.isAlignedWith(points[i]) { // the strokes through a deleted entry are not
				f.add(ruleShape, boundsOf(points[i], p).grown(halfStroke))
			}
		}
	}
}

// readLine reads the path of an arrow, which is written from its tip to its start. The control
// point of a rounded corner is the corner itself, so only that point of a curve is kept.
func (f *figure) readLine(e *element, points []point) {
	l := e.line
	l.isDashed = e.get("stroke-dasharray") != ""
	for _, p := range slices.Backward(slices.Compact(points)) {
		if n := len(l.points); n > 1 && p.isAlignedWith(l.points[n-2]) &&
			boundsOf(l.points[n-2], p).contains(boundsOf(l.points[n-1])) {
			l.points = l.points[:n-1]
		}
		l.points = append(l.points, p)
	}
	for i, p := range l.points[1:] {
		f.add(segmentShape, boundsOf(l.points[i], p).grown(halfStroke)).line = l
	}
}

// pointsIn returns the pairs of numbers in an attribute.
func pointsIn(value string, offset float64) (points []point) {
	numbers := strings.FieldsFunc(value, func(c rune) bool { return c < '-' || c > '9' })
	for i := 0; i+1 < len(numbers); i += 2 {
		x, _ := strconv.ParseFloat(numbers[i], 64)
		y, _ := strconv.ParseFloat(numbers[i+1], 64)
		points = append(points, point{x, y + offset})
	}
	return points
}
