package coursetests

// This file has the result of a run, and turns the results of a test's runs into a warning.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/text/humanize"
)

// outcome is the result of one run. The zero value is a pass. The first result of a run is final.
type outcome struct {
	// problem is a clause with the measured figure and the test's limit.
	problem string
	// uncertain is set if a real machine may stay within the limit, although this run did not.
	uncertain bool
	// tolerated is set if the course's test prints a warning about the problem, but still passes.
	tolerated bool
	// stalled is set if the run ended while it was still waiting for a leader or an agreement.
	stalled bool
	// abandoned is set if the run ended without a result.
	abandoned bool
	// narrow is set in a run that passed, if an agreement took more than half of its limit.
	narrow bool
}

func (o *outcome) ended() bool { return o.problem != "" || o.abandoned }

func (o *outcome) end(result outcome) {
	if !o.ended() {
		*o = result
	}
}

func (o *outcome) abandon() { o.end(outcome{abandoned: true}) }

func (o *outcome) fail(format string, args ...any) {
	o.end(outcome{problem: fmt.Sprintf(format, args...)})
}

func (o *outcome) stall(format string, args ...any) {
	o.end(outcome{problem: fmt.Sprintf(format, args...), stalled: true})
}

func (o *outcome) remark(format string, args ...any) {
	o.end(outcome{problem: fmt.Sprintf(format, args...), tolerated: true})
}

// limit fails the run if a count exceeds its maximum. Real timers are a little slower than virtual
// ones, and sizes are estimates, so the result is uncertain if the excess is at most a tenth.
func (o *outcome) limit(count, maximum int, format string, args ...any) {
	if count > maximum {
		o.end(outcome{problem: fmt.Sprintf(format, args...), uncertain: count <= maximum*11/10})
	}
}

// How often a test is repeated, and how many failures are evidence.
const (
	// minRuns passes in a row end the test, or twice as many if one of them was narrow.
	minRuns = 2
	// certainRuns failures in a row end the test, and predict a failure in the course.
	certainRuns = 5
	// maxRuns is the number of runs if some pass and some fail.
	maxRuns = 8
	// minFailures is the minimum number of failures for a warning.
	minFailures = 2
)

// tally holds the results of a test's runs, without those that were abandoned.
type tally struct {
	runs   int
	failed []outcome
	narrow bool // see outcome.narrow
}

func (t *tally) add(o outcome) {
	t.narrow = t.narrow || o.narrow
	t.runs++
	if o.problem != "" {
		t.failed = append(t.failed, o)
	}
}

func (t *tally) alwaysFails() bool { return t.runs >= certainRuns && len(t.failed) == t.runs }

// isComplete reports whether there are enough runs.
func (t *tally) isComplete() bool {
	if len(t.failed) > 0 {
		return t.runs >= maxRuns || t.alwaysFails()
	}
	return t.runs >= 2*minRuns || (t.runs >= minRuns && !t.narrow)
}

// needsRun reports whether to run the test again, given the work spent so far (see maxWork). If all
// runs have failed it ignores the budget, because "is likely to fail" needs certainRuns failures.
func (t *tally) needsRun(work int) bool {
	hasOnlyFailed := t.runs > 0 && len(t.failed) == t.runs
	return !t.isComplete() && (work < maxTestWork || hasOnlyFailed)
}

// warning returns the warning about the named test, or "" if there is too little evidence for one.
func (t *tally) warning(name string) string {
	// One failure is enough if the time or the budget allowed no second run.
	if len(t.failed) < min(minFailures, max(t.runs, 1)) {
		return ""
	}
	o := t.failed[0]
	if o.tolerated {
		return fmt.Sprintf("In a simulation of %s, %s.", name, o.problem)
	}
	forecast, caveat := "may fail", ""
	if t.alwaysFails() {
		isMarginal := func(o outcome) bool { return o.uncertain || o.tolerated }
		if slices.ContainsFunc(t.failed, isMarginal) {
			caveat = " A real machine may stay within the limit."
		} else {
			forecast = "is likely to fail"
		}
	}
	return fmt.Sprintf("%s %s (it failed %d of %s). %s%s.%s", name, forecast, len(t.failed),
		humanize.Count(t.runs, "simulated run"), strings.ToUpper(o.problem[:1]), o.problem[1:],
		caveat)
}
