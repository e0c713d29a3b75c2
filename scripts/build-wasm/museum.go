package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/runs/museum"
	"github.com/raftarium/raftarium/internal/runs/museum/bugstories"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/raft/mutant"
)

// museumName is the museum of bugs as the page reads it, when it is first asked for.
const museumName = "museum.json"

// exhibit is a historical bug for the page, and the run that shows it.
type exhibit struct {
	Name    string   `json:"name"`
	Room    string   `json:"room"`
	Heading string   `json:"heading"` // a few words
	Title   string   `json:"title"`   // what the software did wrong, in a sentence
	Wrong   string   `json:"wrong"`   // the same, and what followed from it
	Risk    string   `json:"risk"`    // what can follow from it
	Rule    string   `json:"rule"`    // the right rule, in a sentence
	Origin  string   `json:"origin"`  // originReported, originCommon or originOwn
	Section string   `json:"section"`
	Seen    []report `json:"seen"`   // which systems had it; empty if no report is cited
	Source  string   `json:"source"` // the same in one line
	// Scenario of the library that shows it; if there is one all else is empty.
	Scenario string `json:"scenario,omitempty"`
	URI      string `json:"uri,omitempty"`
	Layout   string `json:"layout,omitempty"`
	Seconds  int    `json:"seconds,omitempty"` // of watching
	// Steps are where one begins to watch, and the broken promise.
	Steps []lesson.Step `json:"steps,omitempty"`
	At    int64         `json:"at,omitempty"` // when that is broken, in microseconds
	Check string        `json:"check,omitempty"`
	Text  string        `json:"text,omitempty"` // what the check says
	// Promise replaces the title of the failed check, if it is not empty.
	Promise string `json:"promise,omitempty"`
	// Hidden lists the elements that the stage leaves out (scene.ParseHidden).
	Hidden []string `json:"hidden,omitempty"`

	// These fields are set only for a staged exhibit (package exhibits). Stages names its bug, and
	// Right is the last step of the same script with the rule on.
	Stages string       `json:"stages,omitempty"`
	Right  *lesson.Step `json:"right,omitempty"`
	cover  int          // index of the step that the front room shows
}

// report is a public report of a bug.
type report struct {
	System string `json:"system"`
	Issue  string `json:"issue,omitempty"` // as "#8501"
	URL    string `json:"url,omitempty"`
}

// The origins of a bug. The museum claims that a real system had a bug only if it can link to a
// report.
const (
	originReported = "reported" // there is a public report about another system
	originCommon   = "common"   // no report is cited
	originOwn      = "own"      // it was found in Raftarium
)

// playExhibits plays the museum.
func playExhibits() ([]exhibit, error) {
	runs, err := museum.All()
	if err != nil {
		return nil, err
	}
	shown := map[string]*museum.Exhibit{}
	for i := range runs {
		shown[runs[i].Bug.Name] = &runs[i]
	}
	var all []exhibit
	for _, m := range mutant.All() {
		tale, err := museum.TaleOf(&m)
		if err != nil {
			return nil, err
		}
		x := exhibit{Name: m.Name, Room: m.Room, Heading: tale.Heading, Title: m.Title,
			Wrong: tale.Wrong, Risk: tale.Risk, Rule: tale.Rule, Section: m.Section,
			Scenario: m.Scenario}
		x.report(tale.Seen)
		if run := shown[m.Name]; run != nil {
			if err := x.play(run); err != nil {
				return nil, fmt.Errorf("museum: %s: %w", m.Name, err)
			}
		}
		all = append(all, x)
	}
	staged, err := stagedExhibits(all)
	return append(all, staged...), err
}

// report sets where the bug was seen.
func (x *exhibit) report(seen []museum.Report) {
	x.Seen = []report{}
	var names []string
	for _, r := range seen {
		x.Seen = append(x.Seen, report{r.System, r.Issue(), r.URL})
		if r.URL != "" {
			names = append(names, strings.TrimSpace(r.System+" "+r.Issue()))
		}
	}
	switch {
	case len(names) > 0:
		x.Origin, x.Source = originReported, strings.Join(names, "; ")
	case len(seen) > 0:
		x.Origin, x.Source = originOwn, "Found in Raftarium itself"
	default:
		x.Origin, x.Source = originCommon, "No public report is cited for this mistake"
	}
}

// play plays the run up to the broken promise, and makes a link of it.
func (x *exhibit) play(e *museum.Exhibit) error {
	end, err := e.End()
	if err != nil {
		return err
	}
	r, err := e.Run.Run()
	if err != nil {
		return err
	}
	if x.URI, err = sharelink.Address(e.Run, r); err != nil {
		return err
	}
	x.At, x.Check, x.Text = int64(end.At), end.Check, end.Text
	x.Steps = []lesson.Step{{At: int64(e.Tale.Start), Text: e.Tale.Watch},
		{At: x.At, Text: e.Tale.Broken}}
	display, _ := bugstories.Of(e.Bug.Name)
	if err := x.display(display); err != nil {
		return err
	}
	x.Seconds, err = playbackSeconds(x.URI, x.Steps, exhibitExcerpt)
	return err
}

// writeMuseum writes the museum for the page.
func writeMuseum(dist string) error {
	all, err := playExhibits()
	if err != nil {
		return err
	}
	b, err := json.MarshalIndent(all, "", "\t")
	if err != nil {
		return err
	}
	if err := writeChanged(filepath.Join(dist, museumName), append(b, '\n')); err != nil {
		return err
	}
	return writeStarters(dist, all)
}
