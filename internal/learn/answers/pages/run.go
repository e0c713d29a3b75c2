package pages

// This file prepares the runs of answer.html: their pictures, links and Mermaid text.

import (
	"html/template"
	"regexp"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/answers"
	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/learn/script"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/still"
)

type runData struct {
	Number  int
	Title   string
	Steps   []step
	Diagram []picture // empty unless the run opens on its diagram
	Tour    tour
	Mermaid string
	Edit    template.URL // opens the script in the editor
}

type step struct {
	Number   int
	Text     string
	IsCover  bool
	Explore  template.URL // opens this moment in Explore
	Pictures []picture
}

// picture is one of four variants, of which the style sheet shows one.
type picture struct {
	Class   string
	SVG     template.HTML
	Scrolls bool // it is too wide for its place, and keeps its size
}

// maxShrink is the largest factor by which a diagram is scaled down to fit. A wider diagram
// keeps its size and scrolls.
const maxShrink = 1.03

// tour is the run in the form of a lesson, for static/features/ask/player.js.
type tour struct {
	URI    string     `json:"uri"`
	Layout string     `json:"layout,omitempty"`
	Hidden []string   `json:"hidden"`
	Steps  []tourStep `json:"steps"`
	// HasLeadIn is set if the first step is the start of the diagram, and has no caption.
	HasLeadIn bool `json:"hasLeadIn"`
}

type tourStep struct {
	At     raft.Time `json:"at"`
	Named  string    `json:"named"`
	Hidden []string  `json:"hidden"`
}

var timeParameter = regexp.MustCompile(`&at=\d+`)

func runDataOf(a *answers.Answer, index int, translate func(string) string) runData {
	r := a.Runs[index]
	data := runData{Number: index + 1, Title: r.Title, Mermaid: r.Mermaid,
		Edit: template.URL(mainPage + "?script=edit" + script.Fragment(r.Script)),
		Tour: tour{URI: r.URI, Layout: r.Layout, Hidden: r.Hidden, HasLeadIn: r.OpensOnDiagram}}

	if r.OpensOnDiagram {
		// A step of a diagram covers the time before its caption, so Play starts earlier.
		data.Tour.Steps = []tourStep{{r.Diagram.Start, r.Steps[0].Light, playback.MessageClasses}}
		data.Diagram = picturesOf(a, func(size answers.Size, dark bool) picture {
			p := r.DrawDiagram(size, dark, translate)
			return picture{SVG: template.HTML(p.Document()),
				Scrolls: float32(p.Width) > size.Width*maxShrink}
		})
	}

	for i := range r.Steps {
		moment := &r.Steps[i]
		query := timeParameter.ReplaceAllString(strings.TrimPrefix(r.URI, "sim:"),
			"&at="+strconv.FormatInt(int64(moment.At), 10))
		pictures := picturesOf(a, func(size answers.Size, dark bool) picture {
			state, view := moment.Picture(size, dark)
			view.Translate = translate
			return picture{SVG: template.HTML(still.Paper(state, view))}
		})

		data.Steps = append(data.Steps, step{Number: i + 1, Text: moment.Text,
			IsCover: i == r.Cover, Explore: template.URL(mainPage + query), Pictures: pictures})
		data.Tour.Steps = append(data.Tour.Steps,
			tourStep{moment.At, moment.Light, playback.MessageClasses})
	}
	return data
}

// picturesOf returns the variants of a picture. draw must escape the texts in its SVG.
func picturesOf(a *answers.Answer, draw func(size answers.Size, dark bool) picture) []picture {
	variant := func(class string, size answers.Size, dark bool) picture {
		p := draw(size, dark)
		p.Class = class
		return p
	}
	return []picture{
		variant("wide light", a.WideSize(), false),
		variant("wide dark", a.WideSize(), true),
		variant("upright light", answers.Upright, false),
		variant("upright dark", answers.Upright, true),
	}
}
