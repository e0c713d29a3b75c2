package jsraft

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/jsmark"
	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/step"
)

// shadow is a second VM that repeats each call of a process, and records the lines that run and
// what they print. The process takes nothing else from it. Recording therefore cannot change a run,
// although it needs steps, memory and stack, and calls the program's getters.
type shadow struct {
	*program
	vm      quickjs.VM    // nil once the shadow has failed, or has differed from the process
	sites   []jsmark.Site // nil if it records no values
	started bool
}

func newShadow(p *program, boot step.Boot) (*shadow, error) {
	if boot.Trace {
		p.loadValues.Do(func() { p.values = loadValueImage(p.engine, p.code) })
		if p.values != nil {
			vm, err := p.values.StartMemoized()
			return &shadow{program: p, vm: vm, sites: p.values.sites}, err
		}
	}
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
	// FieldLines has, at the position of each record that is a message, the lines of its fields.
	FieldLines []map[string]int
	values     string // the log for addValues, which follows the JSON
}

// origin says which lines produced a record of the program's output.
type origin struct {
	index      int            // of the statement in the trace, or -1
	fieldLines map[string]int // see step.Trace.FieldLine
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
// It returns the origin of each record, or nil.
func (s *shadow) repeat(input, output string, result *step.Result) []origin {
	if s.vm == nil {
		return nil
	}
	if !s.started {
		input, s.started = strings.Replace(input, `"record":false`, `"record":true`, 1), true
	}

	var r recording
	text, err := s.vm.Call(stepFunction, input)
	text, r.values, _ = strings.Cut(text, "\n")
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

// addLines adds the lines of a recording to a trace, and returns the origin of each record.
func (s *shadow) addLines(t *step.Trace, r *recording) []origin {
	first := len(t.Lines)
	t.Omitted += max(r.Omitted, 0)
	lines := r.lines()
	addValues(lines, r.values, s.sites)

	for _, line := range lines {
		line.File = s.name
		if line.Number < 1 || line.Number > s.code.lineCount {
			line = step.Line{Changes: line.Changes}
		}
		// A trace holds at most step.MaxLines lines. At that limit, the last line is a placeholder
		// without a file, which collects the changes of the lines that this loop omits.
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

	origins := make([]origin, len(r.Indexes))
	for i, index := range r.Indexes {
		origins[i].index = first + index
		if index < 0 || index >= len(t.Lines)-first {
			origins[i].index = -1
		} else if i < len(r.FieldLines) {
			origins[i].fieldLines = r.FieldLines[i]
		}
	}
	return origins
}
