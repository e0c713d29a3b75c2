// Package leveltest tests one source at one level. The page, 'raftarium lab --level' and the tests
// of the levels all use it, so they make the same runs and reach the same verdicts.
//
// A test is the level's examples for one server, and then a fixed number of runs of a cluster. It
// has no time limit, so its result does not depend on the speed of the machine.
package leveltest

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/step"
)

// Test describes a test. Only Level and Source are required.
type Test struct {
	Level  levels.Level
	Source string // the text from which the program was built
	// Build builds an edited source. Without it, no earlier level is blamed.
	Build func(source string) (step.Program, error)
	// SkipExamples starts with the cluster, for a caller that needs a run to show.
	SkipExamples bool

	// Seed is run before the level's own seeds, unless it is 0. It defaults to the seed of
	// Previous.
	Seed uint64
	// Previous is the failure of the previous test at this level. If Seed is its seed and now
	// passes, its shrunk run is replayed too; see lab.Recheck.
	Previous *Failure
	// Jobs is the number of concurrent runs. The verdict and the hash of a pass do not depend on
	// it.
	Jobs int

	// ExampleProgress is called before each example.
	ExampleProgress func(done, total int)
	// Progress is called before the first of the level's runs, and after each of them.
	Progress func(done, total int)
	// Failed is called as soon as an example or a run fails, before the run is shrunk and before an
	// earlier level is blamed.
	Failed func(*Result)
}

// Result is the result of a test. If Failure is nil, no run broke a rule. That does not show that
// the program is correct: Totals says what was tried, and Lab.NotChecked what was not.
type Result struct {
	Lab      *lab.Lab // nil if an example failed
	Examples int      // the number of examples that passed
	// Totals covers the level's own runs, and not the run that was repeated first.
	Totals  lab.Totals
	Failure *Failure
}

// Failure is a failing run with its verdict. If Verdict.Example is set, an example failed, and
// there is no run to open or record.
type Failure struct {
	*lab.Failure
	Traps []string // the names of the run's fault scripts
	// Replayed is true if the program fails in the shrunk run of Test.Previous although it passes
	// that run's seed. The verdict's seed then does not reproduce the failure.
	Replayed bool
	// EarlierLevel is the earlier level to which the bug belongs, or nil.
	EarlierLevel *levels.Level
}

// ErrInconclusive is wrapped by the error of a test in which no rule was broken, but a run was
// ended early.
var ErrInconclusive = errors.New("the lab cannot judge this code")

// maxInconclusive is the number of runs that may exceed their budget before the test gives up. Each
// takes as long as a hundred ordinary runs.
const maxInconclusive = 2

// Run tests a program, and shrinks its failing run if there is one. An error means that there is no
// verdict: ctx was cancelled, or the program could not be judged.
func Run(ctx context.Context, program step.Program, t Test) (*Result, error) {
	r, err := t.runExamples(ctx, program)
	if err != nil || r.Failure != nil {
		return r, err
	}
	l, err := lab.New(ctx, program, t.Level.Options())
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	return t.runCluster(ctx, l, r)
}

// RunIn is like Run, for a caller that has already created a lab with the level's options.
func RunIn(ctx context.Context, l *lab.Lab, t Test) (*Result, error) {
	r, err := t.runExamples(ctx, l.Program)
	if err != nil || r.Failure != nil {
		return r, err
	}
	return t.runCluster(ctx, l, r)
}

// runCluster makes the level's runs, and adds their result to that of the examples.
func (t *Test) runCluster(ctx context.Context, l *lab.Lab, r *Result) (*Result, error) {
	r.Lab = l
	failed, replayed, err := t.rerun(ctx, l)
	if err == nil && failed == nil {
		failed, r.Totals, err = t.search(ctx, l)
	}
	switch err = cmp.Or(ctx.Err(), err); {
	case err != nil:
		return nil, err
	case failed == nil && r.Totals.Inconclusive > 0:
		return nil, fmt.Errorf("%w, because a run exceeded the budget of %d messages or %d steps: "+
			"set longer timers, or send fewer messages", ErrInconclusive, engine.MaxMessages,
			engine.MaxSteps)
	case failed == nil:
		return r, nil
	}

	if t.Failed != nil {
		unshrunk, err := l.Describe(ctx, failed)
		if err != nil {
			return nil, err
		}
		t.Failed(&Result{Lab: l, Examples: r.Examples, Totals: r.Totals,
			Failure: &Failure{Failure: unshrunk, Traps: failed.Traps, Replayed: replayed}})
	}

	shrunk, err := l.Explain(ctx, failed)
	if err != nil {
		return nil, err
	}

	r.Failure = &Failure{Failure: shrunk, Traps: failed.Traps, Replayed: replayed}
	// BlameRun needs a seed whose run fails. If replayed is set, the seed's run no longer fails:
	// the failure was found by replaying the commands of the previous failure.
	if !replayed {
		r.Failure.EarlierLevel = t.BlameRun(ctx, shrunk.Verdict.Seed)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return r, nil
}

// rerun repeats the last failing run, and returns its outcome if it still fails.
func (t *Test) rerun(ctx context.Context, l *lab.Lab) (failed *lab.Outcome, replayed bool,
	err error) {
	seed := t.Seed
	if seed == 0 && t.Previous != nil {
		seed = t.Previous.Verdict.Seed
	}
	if seed == 0 {
		return nil, false, nil
	}
	o, err := l.Try(ctx, seed)
	if err != nil || o.Finding != nil {
		return o, false, err
	}
	if t.Previous == nil || t.Previous.Verdict.Seed != seed {
		return nil, false, nil
	}
	recheck, err := l.Recheck(ctx, t.Previous.Failure)
	if recheck.Replayed != nil {
		recheck.Replayed.Traps = t.Previous.Traps
	}
	return recheck.Replayed, recheck.Replayed != nil, err
}

// search makes the level's runs, until one of them fails.
func (t *Test) search(ctx context.Context, l *lab.Lab) (*lab.Outcome, lab.Totals, error) {
	var seed uint64
	givenUp := false
	progress := func(totals *lab.Totals) {
		givenUp = totals.Inconclusive >= maxInconclusive
		if t.Progress != nil {
			t.Progress(totals.Runs, t.Level.Runs)
		}
	}
	progress(&lab.Totals{})
	return l.Search(ctx, lab.Search{Jobs: t.Jobs, Progress: progress, Next: func() (uint64, bool) {
		seed++
		return t.Level.Seed(int(seed)), seed <= uint64(t.Level.Runs) && !givenUp
	}})
}
