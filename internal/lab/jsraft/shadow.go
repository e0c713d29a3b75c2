package jsraft

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/quickjs"
)

// shadow is a second VM that repeats each call of a process, and records the lines that run and
// what they print. The process takes nothing else from it. Recording therefore cannot change a run,
// although it needs steps, memory and stack, and calls the program's getters.
type shadow struct {
	*program
	vm      quickjs.VM // nil once the shadow has failed, or has differed from the process
	started bool
}

func newShadow(p *program, boot step.Boot) (*shadow, error) {
	vm, err := p.startVM(boot)
	return &shadow{program: p, vm: vm}, err
}

func (s *shadow) close() {
	if s.vm != nil {
		s.vm.Close()
		s.vm = nil
	}
}

// recording is the result of a call in the shadow.
type recording struct {
	Lines []int // the numbers of the lines that ran
	// Conditions has an element for each tested condition: twice its index in Lines, plus 1 if it
	// was true.
	Conditions []int
	Effects    []struct {
		Index int // in Lines
		step.Line
	}
	Omitted int
	Indexes []int // for each record, the index of its line in Lines, or -1
	Prints  []string
}

// lines returns the lines with their conditions and effects.
func (r *recording) lines() []step.Line {
	lines := make([]step.Line, len(r.Lines))
	for i, number := range r.Lines {
		lines[i].Number = number
	}
	for _, c := range r.Conditions {
		if c >= 0 && c/2 < len(lines) {
			lines[c/2].Condition = strconv.FormatBool(c%2 == 1)
		}
	}
	for _, e := range r.Effects {
		if e.Index >= 0 && e.Index < len(lines) {
			line := &lines[e.Index]
			line.Changes, line.Saved = append(line.Changes, e.Changes...), line.Saved || e.Saved
			line.FiresInMillis = cmp.Or(e.FiresInMillis, line.FiresInMillis)
		}
	}
	return lines
}

// repeat makes the call that gave output in the process, and adds its prints and lines to result.
// It returns the index in the trace of each record's line, or -1.
func (s *shadow) repeat(input, output string, result *step.Result) []int {
	if s.vm == nil {
		return nil
	}
	if !s.started {
		input, s.started = strings.Replace(input, `"record":false`, `"record":true`, 1), true
	}
	var r recording
	text, err := s.vm.Call(stepFunction, input)
	if err != nil || json.Unmarshal([]byte(text), &r) != nil ||
		len(r.Indexes) != strings.Count(output, "\n") {
		s.close()
		return nil
	}
	for _, print := range r.Prints {
		for line := range strings.SplitSeq(print[:min(len(print), step.MaxPrint)], "\n") {
			if len(result.Prints) < maxPrints {
				result.Prints = append(result.Prints, strings.ToValidUTF8(line, ""))
			}
		}
	}
	if result.Trace == nil {
		return nil
	}
	return s.addLines(result.Trace, &r)
}

// addLines adds the lines of a recording to a trace, and returns the adjusted r.Indexes.
func (s *shadow) addLines(t *step.Trace, r *recording) []int {
	first := len(t.Lines)
	t.Omitted += max(r.Omitted, 0)
	for _, line := range r.lines() {
		if line.File = s.name; line.Number < 1 || line.Number > s.code.lineCount {
			line = step.Line{Changes: line.Changes}
		}
		switch len(t.Lines) {
		case step.MaxLines:
			last := &t.Lines[step.MaxLines-1]
			last.Changes = append(last.Changes, line.Changes...)
			t.Omitted++
		case step.MaxLines - 1:
			t.Lines = append(t.Lines, step.Line{Changes: line.Changes})
			t.Omitted++
		default:
			t.Lines = append(t.Lines, line)
		}
	}
	for i, index := range r.Indexes {
		if r.Indexes[i] += first; index < 0 || index >= len(t.Lines)-first {
			r.Indexes[i] = -1
		}
	}
	return r.Indexes
}
