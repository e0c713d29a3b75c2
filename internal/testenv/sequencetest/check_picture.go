package sequencetest

// This file checks that a picture has the boxes and events of its diagram.

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"sort"
	"strconv"
	"strings"
	"unicode"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

// picture compares the body of a picture with its diagram.
type picture struct {
	*figure
	d         *sequence.Diagram
	drawn     *sequencesvg.Picture
	translate func(string) string
	boxes     map[place]*shape
	rowTexts  [][]*shape // by the row in which each text ends
}

// place is a lifeline in a row.
type place struct {
	row      int
	lifeline raft.NodeID
}

// CheckPicture draws a diagram or an excerpt, and reads the geometry from the SVG. It returns an
// error if a line touches a text or a box, if a text overlaps another or leaves its box, or if an
// arrow, a label or a box is not where the diagram has it. v.Measure must be nil.
func CheckPicture(d *sequence.Diagram, v sequencesvg.View) error {
	if err := checkDrawn(d, sequencesvg.Draw(d, v), v); err != nil {
		return fmt.Errorf("at a width of %d: %w", v.Width, err)
	}
	return nil
}

func checkDrawn(d *sequence.Diagram, drawn *sequencesvg.Picture, v sequencesvg.View) error {
	p := &picture{figure: readFigure(drawn.Body), d: d, drawn: drawn, translate: v.Translate,
		boxes: map[place]*shape{}, rowTexts: make([][]*shape, len(d.Rows))}
	if p.translate == nil {
		p.translate = verbatim.Strip
	}
	// A picture scrolls only if its lifelines, and its margin, need the space.
	const roomyColumn = 160
	if v.Width > 0 && (drawn.Width < v.Width ||
		drawn.Width > max(v.Width, (len(d.Lifelines)+1)*roomyColumn)) {
		return fmt.Errorf("the picture is %d pixels wide", drawn.Width)
	}
	if len(p.lifelines) != len(d.Lifelines) || len(drawn.Rows) != len(d.Rows) {
		return fmt.Errorf("the picture has %d of %d lifelines, and %d of %d rows", len(p.lifelines),
			len(d.Lifelines), len(drawn.Rows), len(d.Rows))
	}
	// Each check relies on the previous ones.
	for _, check := range []func() error{p.locateShapes, p.matchLines, p.checkOverlaps,
		p.checkNotes, p.checkLines, readFigure(drawn.Head).checkOverlaps} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

func (p *picture) rowAt(y float64) int {
	rows := p.drawn.Rows
	return max(sort.Search(len(rows), func(i int) bool { return float64(rows[i].Top) > y })-1, 0)
}

// columnAt returns the index of the lifeline that is nearest to x.
func (p *picture) columnAt(x float64) int {
	return slices.Index(p.lifelines, slices.MinFunc(p.lifelines, func(a, b float64) int {
		return cmp.Compare(math.Abs(a-x), math.Abs(b-x))
	}))
}

// locateShapes finds the places of boxes and texts, and checks that boxes stay in their columns.
func (p *picture) locateShapes() error {
	reach := make([]float64, len(p.lifelines))
	for _, s := range p.shapes {
		switch s.kind {
		case textShape:
			row := p.rowAt(s.bottom)
			p.rowTexts[row] = append(p.rowTexts[row], s)
		case boxShape:
			column := p.columnAt(s.centre().x)
			at := place{p.rowAt(s.top), p.d.Lifelines[column].ID}
			if s.centre().x != p.lifelines[column] || p.d.Rows[at.row].Note(at.lifeline) == nil {
				return fmt.Errorf("%v is not on a lifeline that has a note in row %d", s, at.row)
			}
			p.boxes[at], reach[column] = s, max(reach[column], s.right-s.centre().x)
		}
	}
	for i := 1; i < len(reach); i++ {
		if reach[i-1]+reach[i] >= p.lifelines[i]-p.lifelines[i-1] {
			return fmt.Errorf("a box of %s or %s leaves its column", p.d.Lifelines[i-1].Name,
				p.d.Lifelines[i].Name)
		}
	}
	return nil
}

// checkNotes checks that every phrase stands in its box, and can be selected.
func (p *picture) checkNotes() error {
	for row := range p.d.Rows {
		for _, note := range p.d.Rows[row].Notes {
			box := p.boxes[place{row, note.Lifeline}]
			if box == nil {
				return fmt.Errorf("the note %+v in row %d has no box", note, row)
			}
			text := p.textIn(row, box.bounds)
			for _, phrase := range note.Phrases {
				want := p.translate(phrase.Text)
				if n := len(phrase.Entries); n > 0 { // chips replace the indexes
					want = strconv.FormatUint(uint64(phrase.Entries[n-1].Index), 10)
				}
				if !strings.Contains(text, withoutSpaces(want)) ||
					!p.canSelect(phrase.Ordinals[0]) {
					return fmt.Errorf("the phrase %+v is missing from %v, %q", phrase, box, text)
				}
			}
		}
	}
	return nil
}

func (p *picture) canSelect(ordinal uint64) bool {
	return p.d.IsExcerpt() || p.events[strconv.FormatUint(ordinal, 10)]
}

// textIn returns the texts of a row that overlap an area, without spaces.
func (p *picture) textIn(row int, area bounds) (text string) {
	for _, s := range p.rowTexts[row] {
		if s.overlaps(area) {
			text += s.text
		}
	}
	return withoutSpaces(text)
}

// withoutSpaces makes a text independent of its line breaks.
func withoutSpaces(text string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsSpace(c) {
			return -1
		}
		return c
	}, text)
}

// CheckDocument returns an error unless the exported file of a diagram is well-formed, legible and
// portable, and has a white background, a key and, unless it is an excerpt, a title.
func CheckDocument(d *sequence.Diagram, v sequencesvg.View) error {
	p := sequencesvg.Draw(d, v)
	document := p.Document()
	if err := checkXML(p.Head + p.Body + document); err != nil {
		return fmt.Errorf("parsing the SVG: %w", err)
	}
	// The exported file must work in LibreOffice and CairoSVG, which rules out paint-order, markers
	// and nested svg elements. The attribute data-opens is useful only in the web UI. The search
	// skips the first byte of the document, so that it does not find the root svg element.
	for _, feature := range []string{"paint-order", "<marker", "<svg", "data-opens"} {
		if strings.Contains(document[1:], feature) {
			return fmt.Errorf("the document has %s", feature)
		}
	}

	f := readFigure(document)
	if f.background != "#ffffff" && !v.Dark {
		return fmt.Errorf("the document's background is %q", f.background)
	}

	texts := f.texts()
	_, children, _ := strings.Cut(document, "\n")
	hasTitle := strings.Contains(texts[0], "Raft") && strings.HasPrefix(children, "<title>Raft")
	if !hasTitle && !d.IsExcerpt() {
		return fmt.Errorf("the document has no title, and starts with %q", texts[0])
	}

	if v.Translate == nil {
		v.Translate = verbatim.Strip
	}
	text := withoutSpaces(strings.Join(texts, ""))
	for _, want := range keyOf(d) {
		if !strings.Contains(text, withoutSpaces(v.Translate(want))) {
			return fmt.Errorf("the document's key lacks %q", want)
		}
	}
	if len(d.Arrows) > 0 && len(f.lines) <= len(d.Arrows) {
		return errors.New("the document's key has no arrow")
	}

	return f.checkOverlaps()
}

// keyOf returns texts that the key of a diagram must have.
func keyOf(d *sequence.Diagram) []string {
	key := append([]string{"The rows are in order, not to scale."}, d.Notices...)
	hasRing := func(a sequence.Arrow) bool { return !a.Tail.Seen || !a.Head.Seen }
	if slices.ContainsFunc(d.Arrows, hasRing) {
		key = append(key, "not observed, or outside the diagram")
	}
	return key
}

func checkXML(svg string) error {
	for decoder := xml.NewDecoder(strings.NewReader(svg)); ; {
		if _, err := decoder.Token(); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}
