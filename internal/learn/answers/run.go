package answers

// This file runs an answer's script, and checks each caption against what the page shows with it.

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/player"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/still"
)

// static/features/ask/answer.css has a rule for each possible step and run.
const minSteps, maxSteps, maxRuns = 2, 5, 3

// Run is the simulation that proves an answer.
type Run struct {
	Title  string // such as "Without pre-vote"; optional if the answer has one run
	From   Ref    // the lesson or exhibit that it starts from; zero if it has a script of its own
	Script string // the whole run, in the scenario language
	URI    string // the link that replays it
	Layout string
	Hidden []string // see scene.ParseHidden
	Steps  []Step
	Cover  int // the index of the step at which the page opens

	Diagram        *sequence.Diagram // its sections are the steps
	OpensOnDiagram bool              // otherwise the page shows only the logs
	Mermaid        string

	cues     []cue
	commands []string // the faults and requests of the script
}

// Step is a moment of a run, with its caption.
type Step struct {
	At    raft.Time
	Text  string
	Light string // see scene.ParseSpotlight

	claims []string
	state  *trace.State
	view   still.View
}

// Size is the size of a picture in CSS pixels.
type Size struct{ Width, Height float32 }

// The sizes of a step's pictures: for wide windows, for two runs side by side, and for phones.
var (
	Wide    = Size{720, 380}
	Half    = Size{560, 360}
	Upright = Size{344, 400}
)

// WideSize returns the size of the answer's pictures in a wide window.
func (a *Answer) WideSize() Size {
	if len(a.Runs) > 1 {
		return Half
	}
	return Wide
}

// Picture returns the arguments with which package still draws the step.
func (s *Step) Picture(size Size, dark bool) (*trace.State, still.View) {
	v := s.view
	v.Width, v.Height, v.Dark = size.Width, size.Height, dark
	return s.state, v
}

// compileRuns adds the runs of an answer. Each starts with a line "---".
func (a *Answer) compileRuns(lines []string) error {
	for len(lines) > 0 {
		end := 1 + slices.IndexFunc(lines[1:], hasPrefix("---"))
		if end == 0 {
			end = len(lines)
		}

		_, title := splitLine(lines[0])
		r, err := compile(a, title, lines[1:end])
		if err != nil {
			return fmt.Errorf("run %d: %w", len(a.Runs)+1, err)
		}
		a.Runs, lines = append(a.Runs, r), lines[end:]
	}

	switch first := a.Runs[0]; {
	case len(a.Runs) == 1:
	case len(a.Runs) > maxRuns:
		return fmt.Errorf("an answer may have %d runs, but this has %d", maxRuns, len(a.Runs))
	case slices.ContainsFunc(a.Runs, func(r *Run) bool {
		return r.Title == "" || r.OpensOnDiagram != first.OpensOnDiagram
	}):
		return errors.New("each run needs a title after ---, " +
			"and either every run or no run must have a diagram line")
	case !slices.Equal(first.commands, a.Runs[1].commands):
		return fmt.Errorf("the first two runs must have the same faults and requests, but have\n"+
			"%q and\n%q", first.commands, a.Runs[1].commands)
	}
	return nil
}

// compile runs the lines of one run.
func compile(a *Answer, title string, lines []string) (*Run, error) {
	r := &Run{Title: title, Hidden: []string{"sides"}, Cover: -1}
	if title != "" {
		// The title says which rule is off. A notice would move the rows of only one compared run.
		r.Hidden = append(r.Hidden, "rule")
	}
	if err := r.buildScript(strings.TrimSpace(a.Question+" "+title), lines); err != nil {
		return nil, err
	}
	if len(r.Steps) < minSteps || len(r.Steps) > maxSteps {
		return nil, fmt.Errorf("a run needs %d to %d captions, but this has %d", minSteps, maxSteps,
			len(r.Steps))
	}
	if r.Cover < 0 {
		r.Cover = len(r.Steps) - 1
	}
	if err := r.simulate(a.Name); err != nil {
		return nil, err
	}
	for i := range r.Steps {
		if err := r.inspect(i); err != nil {
			return nil, fmt.Errorf("step %d: %w", i+1, err)
		}
	}
	return r, r.buildDiagram(a)
}

// simulate runs the script, and sets the link and the times and claims of the steps.
func (r *Run) simulate(name string) error {
	s, err := scenario.Parse(name, r.Script)
	if err != nil {
		return fmt.Errorf("%w\nin this script:\n%s", err, r.Script)
	}
	result, err := s.Run()
	if err != nil {
		return err
	}

	if property, _, _ := strings.Cut(result.Broken, ":"); s.Bug != "" && property != "" {
		// The bug is meant to cause a violation. The editor shows the script, and must know that
		// too.
		r.Script, result.Broken = r.Script+"expect broken "+property+"\n", ""
	}
	if err := result.Err(); err != nil {
		return fmt.Errorf("%w\n%s", err, result.Text())
	}

	count, atCaption := 0, false
	for _, v := range result.Verdicts {
		switch {
		case v.Step.Kind == scenario.Caption:
			// Verdict.At is the time at which a step ends. A caption step lasts scenario.Turn, so
			// the caption starts that much earlier.
			r.Steps[count].At = v.At - scenario.Turn
			count, atCaption = count+1, true
		case v.Step.Kind == scenario.Expect && atCaption:
			r.Steps[count-1].claims = append(r.Steps[count-1].claims, v.Step.Conditions())
		case v.Step.Kind == scenario.Do:
			r.commands, atCaption = append(r.commands, v.Step.Text), false
		default:
			atCaption = false
		}
	}

	for line := range strings.Lines(r.Script) {
		if word, subject := splitLine(line); word == "show" {
			for i := range r.Steps {
				r.Steps[i].Light = strings.TrimSpace(r.Steps[i].Light + " show:" + subject)
			}
		}
	}

	r.Layout = s.Layout
	r.URI, err = sharelink.Address(s, result)
	return err
}

// inspect replays the link up to a step, checks the step's claims there, and prepares its picture.
func (r *Run) inspect(i int) error {
	step, since := &r.Steps[i], raft.Time(-1)
	if len(step.claims) == 0 {
		return fmt.Errorf("nothing checks the caption %q: add an expect line after it", step.Text)
	}
	if i > 0 {
		since = r.Steps[i-1].At
	}
	p, err := playback.Open(r.URI, step.At)
	if err != nil {
		return err
	}
	if err := playback.Verify(p, since, step.claims); err != nil {
		return err
	}
	step.state = p.State()
	step.view, err = r.viewAt(p, step)
	return err
}

func (r *Run) viewAt(p *player.Player, step *Step) (v still.View, err error) {
	if r.Layout != "" {
		if v.Layout, err = scene.ParseLayout(r.Layout); err != nil {
			return v, err
		}
	}
	if v.Spotlight, err = scene.ParseSpotlight(step.Light); err != nil {
		return v, err
	}
	v.Hidden = scene.ParseHidden(strings.Join(slices.Concat(r.Hidden, playback.MessageClasses),
		","))
	return playback.StillView(p, v), nil
}
