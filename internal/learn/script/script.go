// Package script runs a script that a visitor has written, for the editor at /?script and for links
// that contain a script. Unlike package scenario, it limits the work that a text can cause, and
// runs a faulty script as far as it can.
package script

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/text/textfile"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/scene"
)

// name is the name of every such scenario, and of its lesson in the page.
const name = "script"

// NoSteps is the message for a script that is empty, or has only comments and settings.
const NoSteps = `the script has no steps; add one, such as "run until leader"`

// Problem is a mistake, or a step that failed.
type Problem struct {
	Line int    `json:"line"` // from 1
	Text string `json:"text"`
}

// In formats the problem as an error of the form FILE:LINE: TEXT, like those of scenario.Parse.
func (p Problem) In(file string) error { return fmt.Errorf("%s:%d: %s", file, p.Line, p.Text) }

// Step is the outcome of one step.
type Step struct {
	Line    int       `json:"line"`
	At      raft.Time `json:"at"`      // the moment that belongs to the line
	Expects bool      `json:"expects"` // it is an expectation
	Holds   bool      `json:"holds"`
	Text    string    `json:"text"` // omits the comment, which could look like a checked claim
}

// Result is what became of a script.
type Result struct {
	Text     string    `json:"text"` // the script in UTF-8, with \n between its lines
	Problems []Problem `json:"problems"`
	Steps    []Step    `json:"steps"`
	// Expectations counts the expect lines, including those after a mistake.
	Expectations int `json:"expectations"`
	// Refused is true if the script is not a text, has no steps, or exceeds a limit.
	Refused bool           `json:"refused"`
	Lesson  *lesson.Lesson `json:"lesson"` // the run up to the first mistake; nil if there is none

	scenario *scenario.Scenario
}

// Run runs the contents of a file. It stops at a line that cannot be parsed, at a step other than
// an expectation that fails, and at a limit.
func Run(file []byte) *Result {
	r := &Result{Problems: []Problem{}, Steps: []Step{}}
	plain, err := textfile.Decode(file)
	if err != nil {
		return r.refuse(1, err.Error())
	}
	if len(plain) > maxBytes {
		return r.refuse(1, tooLong)
	}

	r.Text = string(plain)
	lines := strings.Split(r.Text, "\n")
	r.Expectations = len(linesStartingWith(lines, "expect"))

	for r.Lesson == nil {
		stop := r.runLines(lines)
		if stop.Text == "" {
			break
		}
		// An earlier problem replaces this one, because the script never gets this far.
		r.Problems = []Problem{stop.Problem}
		r.Refused = stop.atLimit
		if stop.keep >= len(lines) {
			break
		}
		lines = lines[:stop.keep]
	}

	if len(r.Steps) == 0 && len(r.Problems) == 0 {
		return r.refuse(1, NoSteps)
	}
	slices.SortStableFunc(r.Problems, func(a, b Problem) int { return a.Line - b.Line })
	return r
}

func (r *Result) refuse(line int, text string) *Result {
	r.Refused, r.Problems = true, []Problem{{line, text}}
	return r
}

// stop is a problem that ends a script early. The field keep counts the lines that can still run.
type stop struct {
	Problem
	keep    int
	atLimit bool
}

func stopBefore(line int, text string, atLimit bool) stop {
	return stop{Problem{line, text}, line - 1, atLimit}
}

// runLines sets the lesson and the steps, or returns what prevents that.
func (r *Result) runLines(lines []string) stop {
	text := strings.Join(lines, "\n")
	s, err := scenario.Parse(name, text)
	if err != nil {
		line, message := splitError(err)
		if line == 0 { // the settings do not fit together
			return stop{Problem: Problem{1, message}, keep: len(lines)}
		}
		return stopBefore(min(line, len(lines)), message, false)
	}

	if stop := checkHighlights(lines); stop.Text != "" {
		return stop
	}
	if stop := tryWithinLimits(s, lines); stop.Text != "" {
		return stop
	}

	result, err := s.Run()
	if err != nil {
		return stop{Problem: Problem{1, err.Error()}, keep: len(lines)}
	}
	l, err := lesson.Of(result, text)
	if err != nil { // it has too many commands for a link
		return stop{Problem{len(lines), tooManyCommands}, len(lines), true}
	}

	r.Lesson, r.scenario = &l, s
	r.record(result)
	return stop{}
}

// record adds the outcome of each step.
func (r *Result) record(result *scenario.Result) {
	var at raft.Time
	for _, v := range result.Verdicts {
		switch v.Step.Kind {
		case scenario.Caption:
			at = v.At - scenario.Turn
		case scenario.Expect: // it is evaluated at the time of the previous step
		default:
			at = v.At
		}
		r.Steps = append(r.Steps,
			Step{v.Step.Line, at, isExpectation(v.Step), v.Why == "", v.Step.Text})
		if problem := (Problem{v.Step.Line, v.Why}); v.Why != "" &&
			!slices.Contains(r.Problems, problem) {
			r.Problems = append(r.Problems, problem)
		}
	}
	if result.Broken != "" {
		violation := *result
		violation.Verdicts = nil // so that Err reports the violation
		line, message := splitError(violation.Err())
		r.Problems = append(r.Problems, Problem{max(line, 1), message})
	}
}

func isExpectation(s *scenario.Step) bool { return s.Kind == scenario.Expect || s.Refused }

// splitError returns the line and the message of an error of package scenario. The line is 0 if the
// error names none.
func splitError(err error) (line int, message string) {
	message = strings.TrimPrefix(err.Error(), name+".txt:")
	number, rest, _ := strings.Cut(message, ": ")
	if line, err := strconv.Atoi(number); err == nil {
		return line, rest
	}
	return 0, strings.TrimSpace(message)
}

// checkHighlights parses the arguments of "light" and "spotlight", which package scenario skips.
func checkHighlights(lines []string) stop {
	for _, line := range linesStartingWith(lines, "light", "spotlight") {
		_, tokens := lesson.SplitLine(lines[line-1])
		if _, err := scene.ParseSpotlight(tokens); err != nil {
			return stopBefore(line, err.Error(), false)
		}
	}
	return stop{}
}

// linesStartingWith returns the numbers of the lines whose first word is one of words.
func linesStartingWith(lines []string, words ...string) (numbers []int) {
	for i, line := range lines {
		if word, _ := lesson.SplitLine(line); slices.Contains(words, word) {
			numbers = append(numbers, i+1)
		}
	}
	return numbers
}

// Printout returns the pictures of the lesson for paper. Each shows the moment of its caption.
func (r *Result) Printout() (lesson.Printout, error) {
	if r.Lesson == nil {
		return nil, errors.New("the script has no run")
	}
	l := *r.Lesson
	if l.Steps[0].Text != "" {
		// PrintoutOf draws each step at the time of the next one, so every step starts earlier.
		l.Steps = append(slices.Clone(l.Steps), lesson.Step{Text: l.Lesson})
		for i, step := range r.Lesson.Steps {
			l.Steps[i+1].At, l.Steps[i+1].Question = step.At, step.Question
		}
	}
	return lesson.PrintoutOf(r.scenario, &l)
}
