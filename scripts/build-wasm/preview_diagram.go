package main

// This file paints a sequence diagram for a link preview. It converts the SVG of package
// sequencesvg into shapes, and supports only the elements and attributes that sequencesvg writes.

import (
	"cmp"
	"encoding/hex"
	"encoding/xml"
	"errors"
	"fmt"
	"image"
	"image/draw"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/learn/answers"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

// diagram paints the lifeline headers of a run's diagram, and as many rows as fit into the height.
func (p *previewer) diagram(r *answers.Run, height int) (*image.RGBA, error) {
	d := r.DrawDiagram(answers.Half, false, nil)
	if d.Width > int(answers.Half.Width) {
		return nil, fmt.Errorf("the diagram of %q is %d pixels wide, but a link preview has only "+
			"%v; use shorter words in its boxes", r.Steps[r.Cover].Text, d.Width,
			answers.Half.Width)
	}
	head, headErr := p.paintSVG(d.Head, d.HeadHeight, 0)
	body, bodyErr := p.paintSVG(d.Body, d.BodyHeight, r.Cover+1)
	if err := errors.Join(headErr, bodyErr); err != nil {
		return nil, err
	}
	top := func(row int) int { return scaled(d.Rows[row].Top) - 1 }
	bottom := func(row int) int { return scaled(d.Rows[row].Top+d.Rows[row].Height) + 2 }
	rows := previewRows(r, func(first, last int) bool {
		return head.Rect.Dy()+bottom(last)-top(first) <= height
	})
	first, last := rows.First, rows.Last
	img := image.NewRGBA(image.Rect(0, 0, paneWidth, head.Rect.Dy()+bottom(last)-top(first)))
	draw.Draw(img, img.Rect, body, image.Pt(0, top(first)-head.Rect.Dy()), draw.Src)
	draw.Draw(img, head.Rect, head, image.Point{}, draw.Src)
	return img, nil
}

// previewRows returns as many rows as fit. They end with the highlighted step, unless later ones
// fit too.
func previewRows(r *answers.Run, fits func(first, last int) bool) sequence.RowRange {
	d := r.Diagram
	// The label of an arrow may reach into the row above, except at the start of a step.
	canCutAbove := func(row int) bool {
		startsHere := func(s sequence.RowRange) bool { return s.First == row }
		endsHere := func(a sequence.Arrow) bool { return a.Head.Row == row }
		return slices.ContainsFunc(d.Sections, startsHere) ||
			!slices.ContainsFunc(d.Arrows, endsHere)
	}
	rows := sequence.RowRange{Last: d.Sections[r.Cover].Last}
	for rows.First < rows.Last && (!fits(rows.First, rows.Last) || !canCutAbove(rows.First)) {
		rows.First++
	}
	for last := rows.Last + 1; last < len(d.Rows) && fits(rows.First, last); last++ {
		if canCutAbove(last + 1) {
			rows.Last = last
		}
	}
	return rows
}

func scaled(cssPixels int) int { return int(float32(cssPixels) * answerScale) }

type svgElement struct {
	XMLName    xml.Name
	Attributes []xml.Attr   `xml:",any,attr"`
	Children   []svgElement `xml:",any"`
	Text       string       `xml:",chardata"`
}

// attributes are those of an element and its ancestors.
type attributes map[string]string

func (a attributes) with(e svgElement) attributes {
	a = maps.Clone(a)
	for _, attribute := range e.Attributes {
		a[attribute.Name.Local] = attribute.Value
	}
	return a
}

// color returns the fill or the stroke, which is transparent if there is none.
func (a attributes) color(name string) theme.Color {
	c, _ := hex.DecodeString(strings.NewReplacer("#", "",
		"currentColor", strings.TrimPrefix(a["color"], "#")).Replace(a[name]) + "ff")
	if len(c) < 4 {
		return theme.Color{}
	}
	return theme.Color{R: c[0], G: c[1], B: c[2], A: c[3]}
}

// pixels converts a length to pixels of the preview. It returns 0 for a missing one.
func pixels(length string) float32 {
	n, _ := strconv.ParseFloat(length, 32)
	return float32(n) * answerScale
}

// paintSVG paints an svg element with the highlight of one section.
func (p *previewer) paintSVG(svg string, height, section int) (*image.RGBA, error) {
	var root svgElement
	if err := xml.Unmarshal([]byte(svg), &root); err != nil {
		return nil, err
	}
	pic := &scene.Picture{Width: paneWidth, Height: float32(scaled(height)), Scale: answerScale}
	pic.Shapes = []scene.Shape{{Kind: scene.Stage, X2: pic.Width, Y2: pic.Height,
		Color: p.theme.Card}}
	var add func(svgElement, attributes)
	add = func(e svgElement, a attributes) {
		a = a.with(e)
		switch {
		case a["display"] == "none" && a["data-section"] != strconv.Itoa(section):
		case e.XMLName.Local == "text":
			p.addText(pic, e, a)
		case len(e.Children) == 0:
			addFigure(pic, e.XMLName.Local, a)
		default:
			for _, child := range e.Children {
				add(child, a)
			}
		}
	}
	add(root, attributes{})
	return p.rasterize(pic), nil
}

// addFigure adds the fill and the stroke of a rect, a circle or a path.
func addFigure(pic *scene.Picture, name string, a attributes) {
	s := scene.Shape{Kind: scene.Disc, X: pixels(a["cx"]), Y: pixels(a["cy"]), R: pixels(a["r"])}
	switch name {
	case "rect":
		w, h := pixels(a["width"])/2, pixels(a["height"])/2
		s = scene.Shape{Kind: scene.Box, X: pixels(a["x"]) + w, Y: pixels(a["y"]) + h, X2: w, Y2: h,
			R: pixels(a["rx"])}
	case "path":
		points := pathPoints(a["d"])
		s = scene.Shape{Kind: scene.Poly, First: int32(len(pic.Points)), Count: int32(len(points))}
		pic.Points = append(pic.Points, points...)
		for _, point := range points {
			s.X, s.Y = s.X+point.X/float32(s.Count), s.Y+point.Y/float32(s.Count)
		}
	}

	s.Color = a.color("fill")
	if s.Color.A > 0 {
		pic.Shapes = append(pic.Shapes, s)
	}

	s.Color, s.W = a.color("stroke"), pixels(cmp.Or(a["stroke-width"], "1"))
	if name == "path" {
		dash, gap, _ := strings.Cut(a["stroke-dasharray"], " ")
		s.Kind = scene.Path
		s.Dash = pixels(dash)
		s.Gap = pixels(gap)
	}
	if s.Dash > 0 { // the rasterizer omits dashes that are shorter than the line is wide
		s.Dash = max(s.Dash, s.W+1)
	}
	if s.Color.A > 0 {
		pic.Shapes = append(pic.Shapes, s)
	}
}

// pathPoints returns the points of a path with the commands M, L and Q. The control point of a
// curve counts as a point, so a rounded corner becomes a sharp one.
func pathPoints(path string) (points []scene.Point) {
	d := strings.FieldsFunc(path, func(c rune) bool { return strings.ContainsRune("MLQ ", c) })
	for ; len(d) > 1; d = d[2:] {
		points = append(points, scene.Point{X: pixels(d[0]), Y: pixels(d[1])})
	}
	return slices.Compact(points)
}

// addText adds a text, or its tspans, which are separated by spaces.
func (p *previewer) addText(pic *scene.Picture, text svgElement, a attributes) {
	size := float32(int(pixels(a["font-size"])))
	first, width := len(pic.Shapes), float32(0)
	spans := text.Children
	if len(spans) == 0 {
		spans = []svgElement{text}
	}
	for _, span := range spans {
		style := a.with(span)
		s := scene.Shape{Kind: scene.Text, Align: scene.FromLeft,
			X: pixels(a["x"]) + width, Y: pixels(a["y"]) - 0.36*size, Size: int32(size),
			Bold: style["font-weight"] != "", Color: style.color("fill"),
			Text: strings.TrimSpace(span.Text)}
		pic.Shapes = append(pic.Shapes, s)
		width += size * p.labels.Measure(s.Text+" ", s.Bold)
	}
	width -= size * p.labels.Measure(" ", false)
	for i := first; i < len(pic.Shapes); i++ {
		pic.Shapes[i].X -= width * map[string]float32{"middle": 0.5, "end": 1}[a["text-anchor"]]
	}
}
