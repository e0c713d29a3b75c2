// Package sequencesvg draws a sequence diagram (package internal/explain/sequence) as SVG, for the
// web UI and for exports.
//
// The layout has three steps. Each lifeline gets a column (grid.go). Each arrow gets a route that
// avoids all boxes (route.go). Then the rows get their heights, and each text is placed where no
// route runs (rows.go, label.go). So no line touches a text.
//
// The SVG must also work in LibreOffice and CairoSVG. It therefore has no paint-order, markers,
// nested svg elements or translucent colours, and only left-aligned texts have tspans.
//
// The web UI relies on the following structure of Picture.Body. Each child of the svg element is on
// its own line. Arrows, labels, boxes, phrases and banners have the class "item", the index of
// their row in data-row, and the ordinals of their events in data-events, starting with the one to
// inspect. They are painted in currentColor. A box has its lifeline in data-box, and a rectangle
// that hides what is behind a text has the class "backdrop". A fold that can be opened has the
// class "fold", and the range to unfold in data-opens. In Picture.Head, the card of a server has
// its ID in data-server.
//
// An excerpt has none of these. The highlight of each of its sections is hidden by the attribute
// display, and has the section's number, from 1, in data-section.
package sequencesvg

import (
	"github.com/raftarium/raftarium/internal/explain/labels"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

// widestFont scales estimated widths, because the reader of an exported picture may have a font as
// wide as DejaVu Sans.
const widestFont = 1.05

// View says how a diagram is drawn.
type View struct {
	// Width is in CSS pixels, and 0 picks a width for the number of lifelines. The picture is wider
	// if its lifelines do not fit.
	Width int
	Dark  bool
	// Translate returns a phrase in the reader's language, without the marks of package verbatim.
	// If it is nil, the texts stay in English.
	Translate func(string) string
	// Labels has the names and numbers that were typed on the analysis board.
	Labels labels.Labels
	// Measure returns the width of a translated text at a font size of 1. If it is nil, widths are
	// estimated.
	Measure func(text string, bold bool) float32
	// Now is the state after the last row. If it is set, the cards above the lifelines show that
	// state with the end of each log. Otherwise they show what is true of all rows.
	Now *trace.State
	// Compact reduces the height of the cards above the lifelines, for a short window.
	Compact bool
}

// Picture is a drawn diagram. Head has the cards above the lifelines. It is separate from Body, so
// that it can stay in view while the rows scroll.
type Picture struct {
	Width, HeadHeight, BodyHeight int
	Head, Body                    string // svg elements

	Rows    []struct{ Top, Height int } // in Body, for each row of the diagram
	Notices []string                    // translated

	drawing *drawing
}

// drawing holds the state of one call of Draw.
type drawing struct {
	View
	d     *sequence.Diagram
	theme theme.Theme
	grid
	rows   []rowLayout
	height int // of all rows
}

// Draw draws a diagram.
func Draw(d *sequence.Diagram, v View) *Picture {
	if v.Translate == nil {
		v.Translate = verbatim.Strip
	}
	translate := v.Translate
	v.Translate = func(text string) string { return translate(v.Labels.Relabel(text)) }
	if v.Measure == nil {
		v.Measure = func(text string, bold bool) float32 {
			return scene.EstimateWidth(text, widestFont, bold)
		}
	}

	g := &drawing{View: v, d: d, theme: theme.Light()}
	if v.Dark {
		g.theme = theme.Dark()
	}
	g.placeLifelines()
	g.height = g.layOutRows()

	head, body := &writer{}, &writer{isStatic: d.IsExcerpt()}
	p := &Picture{Width: g.Width, HeadHeight: g.drawHeads(head), BodyHeight: g.drawBody(body),
		drawing: g}
	p.Head, p.Body = g.element(head, p.HeadHeight, ""), g.element(body, p.BodyHeight, "")
	for _, r := range g.rows {
		p.Rows = append(p.Rows, struct{ Top, Height int }{r.top, r.bottom - r.top})
	}
	for _, notice := range d.Notices {
		p.Notices = append(p.Notices, v.Translate(notice))
	}
	return p
}

// element returns an svg element of the picture's width, with a background and the given content.
// A title, unless it is empty, is the first child, where browsers and screen readers look for it.
func (g *drawing) element(content *writer, height int, title string) string {
	var w writer
	w.open("svg").set("xmlns", namespace).size(g.Width, height).
		set("viewBox", numbers(0, 0, g.Width, height)).
		set("font-family", "system-ui, sans-serif").number("font-size", g.fontSize).begin().line()
	if title != "" {
		w.open("title").begin().text(title).close("title").line()
	}
	w.open("rect").set("class", "background").size(g.Width, height).
		set("fill", g.theme.Card.CSS()).end().line()
	return w.raw(content.String()).close("svg").String()
}
