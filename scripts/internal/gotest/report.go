//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// event is a line of 'go test -json'.
type event struct {
	Action, Package, Test string
	Output, OutputType    string
	Elapsed               float64
}

// report prints the progress of 'go test -json': a line for each package, and the output of each
// test that fails.
type report struct {
	mu      sync.Mutex // held by the methods that jobs call while their tests run
	w       io.Writer
	summary *summary
	began   time.Time
	printed time.Time // of the last line

	total, done int                            // numbers of packages
	running     map[string]map[string][]string // buffered output, by package and test
}

func newReport(w io.Writer) *report {
	return &report{w: w, summary: newSummary(), began: time.Now(),
		running: map[string]map[string][]string{}}
}

// add processes one line of 'go test -json', and reports whether it counts as progress. Log output
// does not count, because a hung test may keep logging.
func (r *report) add(line []byte) (progress bool) {
	r.mu.Lock()
	defer r.mu.Unlock()

	var ev event
	if json.Unmarshal(line, &ev) != nil {
		ev = event{Action: "build-output", Output: string(line)}
	}
	if ev.Package == "" {
		r.print(ev.Output)
		return false
	}

	name := strings.TrimPrefix(ev.Package, module+"/")
	if r.running[name] == nil {
		r.running[name] = map[string][]string{}
	}
	tests := r.running[name]

	switch ev.Action {
	case "run", "cont":
		if len(tests[ev.Test]) == 0 {
			tests[ev.Test] = nil // so that a test that hangs without output is listed as unfinished
		}
	case "pause":
		if len(tests[ev.Test]) == 0 {
			delete(tests, ev.Test) // a parallel test that is waiting to run has not hung
		}
	case "output":
		if !strings.HasPrefix(ev.Output, "=== ") {
			tests[ev.Test] = append(tests[ev.Test], ev.Output)
		}
		if ev.OutputType == "error" {
			r.summary.keepError(name+" "+ev.Test, ev.Output)
		}
		return false
	case "pass", "fail", "skip":
		if ev.Test == "" {
			r.endPackage(name, ev)
		} else {
			r.endTest(name, ev)
		}
	}
	return true
}

func (r *report) endTest(pkg string, ev event) {
	output, topLevel := r.running[pkg][ev.Test], !strings.Contains(ev.Test, "/")
	delete(r.running[pkg], ev.Test)
	switch {
	case ev.Action == "skip":
		r.summary.skip(pkg+" "+ev.Test, skipReason(output))
	case ev.Action == "fail":
		r.print(output...)
		if topLevel {
			r.summary.failed = append(r.summary.failed, pkg+" "+ev.Test)
		}
	case topLevel && !r.summary.ran[pkg+" "+ev.Test]: // a package may run with and without -race
		r.summary.ran[pkg+" "+ev.Test] = true
		r.summary.passed[pkg]++
	}
}

// endPackage prints the result of a package. After a panic or a signal, the stack traces are in the
// output of a test that never ended.
func (r *report) endPackage(pkg string, ev event) {
	tests, result := r.running[pkg], "ok  "
	delete(r.running, pkg)
	if ev.Action == "fail" {
		for _, name := range slices.Sorted(maps.Keys(tests)) {
			if name != "" {
				r.print("--- UNFINISHED: " + name + "\n")
			}
			r.print(tests[name]...)
		}
		result = "FAIL"
		r.summary.failPackage(pkg)
	}
	r.done++
	r.summary.packages++
	r.status(fmt.Sprintf("%s %s (%.0f s)", result, pkg, ev.Elapsed))
}

// failures returns the number of failed tests and packages so far.
func (r *report) failures() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.summary.failed)
}

// isRunning reports whether the tests of any package are running.
func (r *report) isRunning() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.running) > 0
}

// breakSilence prints what is running, if nothing has been printed for maxSilence.
func (r *report) breakSilence() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.printed) < maxSilence {
		return
	}
	if len(r.running) == 0 {
		r.status("compiling")
		return
	}
	r.status(fmt.Sprintf("%d tests have passed; running %s", total(r.summary.passed),
		strings.Join(slices.Sorted(maps.Keys(r.running)), ", ")))
}

// status prints a line that starts with the elapsed time and the number of finished packages.
func (r *report) status(text string) {
	count := ""
	if r.total > 0 {
		count = fmt.Sprintf("%3d/%d ", r.done, r.total)
	}
	r.print(fmt.Sprintf("%5s %s%s\n", r.elapsed(), count, text))
}

// elapsed returns the time since the start, in minutes and seconds.
func (r *report) elapsed() string {
	seconds := int(time.Since(r.began).Seconds())
	return fmt.Sprintf("%d:%02d", seconds/60, seconds%60)
}

func (r *report) print(texts ...string) {
	r.printed = time.Now()
	_, _ = io.WriteString(r.w, strings.Join(texts, "")) // the exit status reports the result
}
