package unitcheck

// This file runs one example, and turns its failure into a verdict.

import (
	"context"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// world is the state of one attempt at an example.
type world struct {
	ctx      context.Context
	program  step.Program
	style    style
	traced   bool // record the lines that run
	thorough bool // read the whole log, which is too slow to do for every example
	large    bool // a large example, which is skipped if it exceeds a limit on work or batch size

	servers []*server
	calls   int
	// foreign is set when a server got a message that its own program might never send. A failure
	// then proves nothing.
	foreign bool

	given []row   // the picture so far
	shown []*call // the calls whose lines are shown
}

// call is one call of a handler.
type call struct {
	jsraft.Effects
	event     func() row // describes what caused the call
	wrongLine int        // 0 unless a line is known to be wrong
}

// outcome is the result of an attempt. As with testing.T.FailNow, any step can end an example: it
// panics with an outcome, which try recovers.
type outcome struct {
	verdict *verdict.Verdict
	skipped bool
	err     error
	calls   int
}

// attempt runs an example in a copy of w.
func (w world) attempt(run func(*world)) outcome {
	o := try(func() { run(&w) })
	for _, s := range w.servers {
		s.Close()
	}
	if o.verdict != nil && (w.foreign || w.style.privateFields) {
		o = outcome{skipped: true}
	}
	o.calls = w.calls
	return o
}

func try(steps func()) (o outcome) {
	defer func() {
		switch value := recover().(type) {
		case nil:
		case outcome:
			o = value
		default:
			panic(value)
		}
	}()
	steps()
	return o
}

// skipIf ends the example without a result if the condition holds.
func skipIf(condition bool) {
	if condition {
		panic(outcome{skipped: true})
	}
}

// addRows adds rows to the picture.
func (w *world) addRows(rows ...row) { w.given = append(w.given, rows...) }

// show adds a call to the picture, unless it is already there.
func (w *world) show(c *call) {
	if !slices.Contains(w.shown, c) {
		w.given, w.shown = append(w.given, c.event()), append(w.shown, c)
	}
}

// fail ends the example with a verdict. The two rows get default labels.
func (w *world) fail(broken rule, title string, required, actual row) {
	required.Label = "Raft requires"
	if actual.Label == "" {
		actual.Label = "Your server"
	}

	e := &verdict.Example{Given: w.given, Required: required, Actual: actual}
	v := &verdict.Verdict{Program: w.program.Info().Name, Kind: broken.kind, Check: broken.check,
		Rule: broken.text, Section: broken.section, Title: title, Example: e, Server: 1,
		Servers: w.servers[0].size}
	for id := range v.Servers {
		v.Names = append(v.Names, nameOf(id+1))
	}

	last := verdict.Step{Server: 1, Wrong: true}
	for _, c := range w.shown {
		if lines := c.lines(); len(lines) > 0 {
			e.Calls = append(e.Calls, verdict.Call{Handler: c.Handler, Lines: lines})
		}
		for _, text := range c.Prints[:min(len(c.Prints), maxPrints)] {
			v.Prints = append(v.Prints, verdict.Print{Server: 1, Text: text})
		}
		if c.wrongLine != 0 {
			last.Lines = []verdict.Line{{File: v.Program, Number: c.wrongLine, Main: true}}
		}
	}

	abbreviate(e)
	nameCommands(e)

	last.Text = e.Actual.String()
	for _, r := range append(slices.Clone(e.Given), e.Required) {
		v.Story = append(v.Story, verdict.Step{Server: 1, Text: r.String()})
	}
	v.Story = append(v.Story, last)

	panic(outcome{verdict: v})
}

// maxPrints is the number of printed lines that are shown for each call.
const maxPrints = 10

// crash ends the example with the error that a call ran into.
func (w *world) crash(c *call) {
	c.wrongLine = c.Failure.Line
	w.show(c)
	w.fail(rule{kind: verdict.Crash, check: string(c.Failure.Kind)},
		fmt.Sprintf("Your code stopped with an error in line %d", c.Failure.Line),
		note("It keeps running."), note(c.Failure.Text))
}

// lines returns the lines that ran in the call, with their values.
func (c *call) lines() (lines []verdict.ValueLine) {
	found := c.wrongLine == 0
	for _, value := range c.Trace.Summary() {
		wrong := value.Line == c.wrongLine
		lines = append(lines, verdict.ValueLine{Number: value.Line, Values: value.Text,
			Wrong: wrong})
		found = found || wrong
	}
	if !found {
		lines = append(lines, verdict.ValueLine{Number: c.wrongLine, Wrong: true})
	}
	return lines
}
