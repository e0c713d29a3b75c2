package sequencetest

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

func TestThePictureCheckRejectsShapesThatTouch(t *testing.T) {
	const (
		text     = `<text x="20" y="30">label</text>`
		arrow    = `<g stroke="currentColor"><path d="M10 26L90 26"/></g>`
		lifeline = `<path d="M30 0 30 50"/>`
		box      = `<rect x="15" y="15" width="20" height="20" fill="#ffffff" data-box="1"/>`
		backdrop = `<rect x="15" y="15" width="50" height="20" fill="#ffffff"/>`
	)
	for content, want := range map[string]string{
		lifeline + backdrop + text:         "",
		backdrop + lifeline + text:         "shows through",
		arrow + text:                       "touches the text",
		text + text:                        "touches the text",
		text + backdrop:                    "touches the text",
		arrow + box:                        "runs through",
		arrow + backdrop:                   "covers the line",
		box + text:                         "leaves the box",
		`<text x="90" y="30">label</text>`: "leaves the picture",
	} {
		err := readFigure(`<svg width="100" height="50" font-size="13">` + content + `</svg>`).checkOverlaps()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("with %s, want an error with %q, got: %v", content, want, err)
		}
	}
}

func TestThePictureCheckRejectsFalsifiedPictures(t *testing.T) {
	r, e := contestedElection(t)
	replace := func(pattern, with string) func(*sequence.Diagram, *sequencesvg.Picture) {
		return func(_ *sequence.Diagram, p *sequencesvg.Picture) {
			p.Body = regexp.MustCompile(pattern).ReplaceAllString(p.Body, with)
		}
	}
	for want, falsify := range map[string]func(*sequence.Diagram, *sequencesvg.Picture){
		"slopes":            replace(`L[^"]*L`, "L"),
		"is not just above": replace(`RequestVote`, "Vote"),
		"is missing from":   replace(`votes for`, "for"),
		"wrong dashes":      replace(`stroke-dasharray`, "data-dashes"),
		"lies on":           func(d *sequence.Diagram, _ *sequencesvg.Picture) { d.Arrows[0].Label.Name = "" },
		"leaves the box in row": func(d *sequence.Diagram, _ *sequencesvg.Picture) {
			for i := range d.Arrows {
				d.Arrows[i].Tail.Row--
			}
		},
	} {
		d, _ := r.Measure(e)
		p := sequencesvg.Draw(d, sequencesvg.View{})
		falsify(d, p)
		if err := checkDrawn(d, p, sequencesvg.View{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got: %v", want, err)
		}
	}
}
