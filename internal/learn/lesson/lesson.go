// Package lesson converts a scenario into what the page plays and prints. The build uses it for the
// library, and the page for a visitor's own script.
package lesson

import (
	"cmp"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Lesson is a scenario as the page plays it: a link that replays its run, and its timed captions.
// The link contains the settings and the commands, so the engine needs no script.
type Lesson struct {
	Name    string `json:"name"`
	Group   string `json:"group"`
	Title   string `json:"title"`
	Lesson  string `json:"lesson"`
	Section string `json:"section,omitempty"`
	Bug     string `json:"bug,omitempty"`
	Layout  string `json:"layout,omitempty"`
	Seconds int    `json:"seconds"` // of playback, without the time to read
	URI     string `json:"uri"`
	Steps   []Step `json:"steps"`

	lastCaptionEnd int64
}

// Step is a caption that is shown from the time At, in microseconds, until the next step.
type Step struct {
	At       int64     `json:"at"`
	Text     string    `json:"text"`
	Question *Question `json:"question,omitempty"` // about what happens in this step
	// Skip is the start and the end of the middle of a long step, which the page does not play.
	Skip []int64 `json:"skip,omitempty"`
	// Named lists the items that are highlighted until Play is pressed.
	Named string `json:"named,omitempty"`
	// Spotlight replaces Named, and stays highlighted during the whole step.
	Spotlight string `json:"spotlight,omitempty"`
	// Playing lists the items that are highlighted after Play is pressed.
	Playing string `json:"playing,omitempty"`
	// Hidden lists the elements that are hidden until Play is pressed.
	Hidden []string `json:"hidden,omitempty"`
}

// Question is a multiple-choice question that follows a caption.
type Question struct {
	Text    string   `json:"text"`
	Answers []string `json:"answers"`
	Right   int      `json:"right"` // index into Answers
	Why     string   `json:"why"`
}

// Of returns the lesson of a scenario that has run. source is the scenario's text.
func Of(r *scenario.Result, source string) (Lesson, error) {
	s := r.Scenario
	uri, err := branch.Say(s.Config, s.Bug, trace.Position{}, sim.Redo{Actions: r.Actions,
		Rungs: []sim.Rung{{Events: r.Events, Hash: r.Hash}}})
	if err != nil {
		return Lesson{}, err
	}

	display := parseDisplay(source)
	l := Lesson{Name: s.Name, Title: s.Title, Lesson: s.Lesson, Section: s.Section, Bug: s.Bug,
		Layout: s.Layout, URI: uri}
	for _, v := range r.Verdicts {
		if v.Step.Kind == scenario.Caption {
			// Verdict.At is the time at which a step ends. A caption step lasts scenario.Turn, so
			// the caption starts that much earlier.
			l.add(int64(v.At-scenario.Turn), v.Step.Text)
			l.lastCaptionEnd = int64(v.At)
			step := &l.Steps[len(l.Steps)-1]
			step.Spotlight = cmp.Or(v.Step.Spotlight, step.Spotlight)
			step.highlight(display.lights[v.Step.Line])
			if q := v.Step.Question; q != nil {
				step.Question = &Question{q.Text, q.Answers, q.Right, q.Why}
			}
		}
	}

	if len(l.Steps) == 0 {
		l.add(0, "") // a script without captions plays from its start
	}
	l.add(int64(r.At), s.Lesson) // the summary follows the end of the run

	for i := range l.Steps {
		l.Steps[i].highlight(display.subject)
	}
	return l, nil
}

// add appends a caption. It joins the previous one if no time has passed since that.
func (l *Lesson) add(at int64, text string) {
	if k := len(l.Steps) - 1; k >= 0 && at <= l.lastCaptionEnd {
		l.Steps[k].Text = strings.TrimSpace(l.Steps[k].Text + " " + text)
		return
	}
	l.Steps = append(l.Steps, Step{At: at, Text: text})
}
