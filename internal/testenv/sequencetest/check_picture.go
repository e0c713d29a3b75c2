package sequencetest

// This file checks the drawing of a diagram.

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/sequencesvg"
)

// CheckPicture draws a diagram at a width. It returns an error if labels overlap or leave the
// picture, if the SVG is not well-formed, or if it lacks an arrow or a phrase.
func CheckPicture(d *sequence.Diagram, width int) error {
	p := sequencesvg.Draw(d, sequencesvg.View{Width: width})
	if err := errors.Join(checkBoxes(p), checkElements(d, p)); err != nil {
		return fmt.Errorf("at a width of %d: %w", width, err)
	}
	if p.Width != width {
		return fmt.Errorf("the picture is %d pixels wide, want %d", p.Width, width)
	}
	return nil
}

func checkBoxes(p *sequencesvg.Picture) error {
	boxes := slices.Clone(p.Labels)
	slices.SortFunc(boxes, func(a, b sequencesvg.Box) int { return a.Y - b.Y })
	for i, a := range boxes {
		if a.X < 0 || a.Y < 0 || a.X+a.Width > p.Width || a.Y+a.Height > p.BodyHeight {
			return fmt.Errorf("the label %+v leaves the picture, which is %d high", a, p.BodyHeight)
		}
		if a.Width <= 0 || a.Height <= 0 {
			return fmt.Errorf("the label %+v has no size", a)
		}
		for _, b := range boxes[i+1:] {
			if b.Y >= a.Y+a.Height {
				break
			}
			if a.X < b.X+b.Width && b.X < a.X+a.Width {
				return fmt.Errorf("the labels %+v and %+v overlap", a, b)
			}
		}
	}
	return nil
}

// checkElements checks that the body has an item for every arrow and phrase, and that the picture
// lists each of its texts and rows.
func checkElements(d *sequence.Diagram, p *sequencesvg.Picture) error {
	texts, events, err := parse(p.Body)
	if _, _, headErr := parse(p.Head); err != nil || headErr != nil {
		return fmt.Errorf("parsing the SVG: %w", errors.Join(err, headErr))
	}
	if texts != len(p.Labels) || len(p.Rows) != len(d.Rows) {
		return fmt.Errorf("the picture lists %d of %d texts, and %d of %d rows", len(p.Labels),
			texts, len(p.Rows), len(d.Rows))
	}
	for _, a := range d.Arrows {
		if !events[strconv.FormatUint(a.Ordinal(), 10)] {
			return fmt.Errorf("the arrow %+v is missing", a)
		}
	}
	for _, row := range d.Rows {
		for _, note := range row.Notes {
			for _, phrase := range note.Phrases {
				if !events[strconv.FormatUint(phrase.Ordinals[0], 10)] {
					return fmt.Errorf("the phrase %+v is missing", phrase)
				}
			}
		}
	}
	return nil
}

// parse returns the number of text elements in an SVG, and the ordinals in its data-events.
func parse(svg string) (texts int, events map[string]bool, err error) {
	events = map[string]bool{}
	for decoder := xml.NewDecoder(strings.NewReader(svg)); ; {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return texts, events, nil
		} else if err != nil {
			return 0, nil, err
		}
		element, _ := token.(xml.StartElement)
		if element.Name.Local == "text" {
			texts++
		}
		for _, attribute := range element.Attr {
			if attribute.Name.Local == "data-events" {
				for ordinal := range strings.FieldsSeq(attribute.Value) {
					events[ordinal] = true
				}
			}
		}
	}
}
