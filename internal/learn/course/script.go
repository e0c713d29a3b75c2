package course

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/raft"
)

// A step plays slowed down by the factor slowMotion, so that a message takes about a second. Its
// wall time is clamped to the range from minSeconds to maxSeconds.
const (
	slowMotion = 45
	minSeconds = 2.2
	maxSeconds = 7
)

// script is the scenario of one cluster, with the steps that show it.
type script struct {
	settings map[string]string
	lines    []string
	rule     string // the bug or setting that is off, or on again if ruleOff is empty
	ruleOff  string
	subject  string // what a draw line names, or ""
	steps    []*Step
	rewound  *Step   // the step that a rewind line names, or nil
	origin   *script // the script whose cluster line began the rewound history, or nil
}

// captionLine returns the scenario line that marks the time of a step.
func captionLine(id string) string { return "> " + id }

// compile runs the script as a scenario, which checks its expect lines, and fills in the times and
// states of its steps.
func (s *script) compile() (Run, error) {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(s.settings)) {
		fmt.Fprintln(&text, name, s.settings[name])
	}
	text.WriteString(strings.Join(s.lines, "\n"))

	parsed, err := scenario.Parse(s.steps[0].ID, text.String())
	if err != nil {
		return Run{}, err
	}
	result, err := parsed.Run()
	if err != nil {
		return Run{}, err
	}

	if s.ruleOff != "" {
		result.Broken = "" // a violation is expected when a rule is switched off
	}
	if err := result.Err(); err != nil {
		return Run{}, fmt.Errorf("%w\n%s", err, result.Text())
	}

	uri, err := sharelink.Address(parsed, result)
	if err != nil {
		return Run{}, err
	}

	s.setTimes(result)
	ruleOn := s.rule != "" && s.ruleOff == ""
	for i, step := range s.steps {
		err := step.inspect(uri)
		if err == nil && step.Goal != nil {
			err = step.checkGoal(uri, s.steps[i+1:])
		}
		if err != nil {
			return Run{}, fmt.Errorf("step %q: %w", step.ID, err)
		}

		if s.subject != "" {
			step.Spotlight += " show:" + s.subject
		}
		// The stage reads a bug from the run's URI, but has to be told about a setting.
		if s.ruleOff != "" && s.settings["bug"] == "" {
			step.Spotlight += " off:" + s.rule
		} else if ruleOn {
			step.Spotlight += " on:" + s.rule
		}
	}
	return Run{URI: uri, RuleOff: s.ruleOff, RuleOn: ruleOn}, nil
}

// setTimes sets when each step is shown and how long it plays.
func (s *script) setTimes(result *scenario.Result) {
	moments := map[string]raft.Time{}
	for _, v := range result.Verdicts {
		if v.Step.Kind == scenario.Caption {
			moments[v.Step.Text] = v.At - scenario.Turn
		}
	}
	for i, step := range s.steps {
		step.At, step.Until = moments[step.ID], moments[step.ID]
		until := result.At
		if i+1 < len(s.steps) {
			until = moments[s.steps[i+1].ID]
		}
		if until > step.At+scenario.Turn {
			step.Until = until
			seconds := float64(step.Until-step.At) / float64(raft.Second) * slowMotion
			step.Seconds = math.Round(min(max(seconds, minSeconds), maxSeconds)*10) / 10
		}
	}
}

// inspect records the cluster state that the page shows with the step.
func (s *Step) inspect(uri string) error {
	p, err := playback.Open(uri, s.At)
	if err != nil {
		return err
	}

	s.State = p.State()
	s.Bodies = p.Bodies()
	s.Receipts = p.Receipts(nil)
	s.Assessment = new(assessment.Assessor).Assess(p.Input(nil))
	s.Line, s.Ordinal = p.Line(), p.Ordinal()

	if s.expects == 0 {
		return errors.New("nothing checks the caption: add an expect line")
	}
	events, err := playback.Events(p)
	if err != nil {
		return err
	}
	s.holds = func(conditions string) bool {
		return scenario.Verify(conditions, p.Header(), events, -1) == nil
	}

	tokens := slices.Clone(s.light)
	if s.Action != nil {
		for _, id := range s.Action.Taps {
			tokens = append(tokens, "tap:"+id.String())
		}
	}
	s.Spotlight = strings.Join(tokens, " ")
	return s.colourNames()
}
