//go:build unix

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// slowSeconds is the duration above which a passing test is listed as slow.
const slowSeconds = 20

// event is a line of 'go test -json'.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

// report formats the events of 'go test -json' as text.
type report struct {
	w        io.Writer
	skips    io.Writer                      // receives a line for each skipped test
	err      error                          // errors from writing to skips
	packages int                            // number of running packages
	output   map[string]map[string][]string // buffered output, by package and test
}

func newReport(w, skips io.Writer) *report {
	return &report{w: w, skips: skips, output: map[string]map[string][]string{}}
}

// add processes one line of 'go test -json', and reports whether it counts as progress. Log output
// does not count, because a hung test may keep logging.
func (r *report) add(line []byte) (progress bool) {
	var ev event
	if json.Unmarshal(line, &ev) != nil {
		ev = event{Action: "build-output", Output: string(line)}
	}
	if r.output[ev.Package] == nil {
		r.output[ev.Package] = map[string][]string{}
	}
	tests := r.output[ev.Package]
	switch ev.Action {
	case "build-output":
		r.print(ev.Output)
		return false
	case "output":
		if !strings.HasPrefix(ev.Output, "=== ") {
			tests[ev.Test] = append(tests[ev.Test], ev.Output)
		}
		return false
	case "start":
		r.packages++
	case "pass", "fail", "skip":
		if ev.Test == "" {
			r.endPackage(ev, tests)
		} else if ev.Action != "pass" {
			r.print(tests[ev.Test]...)
		} else if ev.Elapsed >= slowSeconds {
			r.print(fmt.Sprintf("--- PASS: %s (%.0fs)\n", ev.Test, ev.Elapsed))
		}
		if ev.Action == "skip" && ev.Test != "" {
			r.err = errors.Join(r.err, recordSkip(r.skips, ev, tests[ev.Test]))
		}
		delete(tests, ev.Test)
	}
	return true
}

// endPackage prints the result of a package. After a panic or a signal, the stack traces are in the
// output of a test that never ended.
func (r *report) endPackage(ev event, tests map[string][]string) {
	r.packages--
	own := tests[""]
	if ev.Action == "pass" {
		r.print(own[max(len(own)-1, 0):]...)
	}
	if ev.Action != "fail" {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(tests)) {
		if name != "" {
			r.print("--- UNFINISHED: " + name + "\n")
			r.print(tests[name]...)
		}
	}
	r.print(own...)
}

func (r *report) print(texts ...string) {
	_, _ = io.WriteString(r.w, strings.Join(texts, "")) // the exit status reports the result
}
