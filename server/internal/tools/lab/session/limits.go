package session

// This file applies --seconds to the runs outside the search, and explains a program that is too
// slow. Building the program and shrinking a failing run have no time limit.

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftarium/raftarium/internal/lab"
)

// minRunSeconds is the minimum timeout for a run that is not part of the search, such as a trial
// run. The first runs also load the program, which on a slow machine can take longer than a small
// value of --seconds.
const minRunSeconds = 10

// runSeconds returns the limit for one run outside the search. The search starts by repeating the
// trial run, so a trial run that takes longer could not finish there either.
func (s *session) runSeconds() uint64 { return max(s.Seconds, minRunSeconds) }

// withLimits adds the time limit and the progress reports to the lab's options.
func (s *session) withLimits(options lab.Options) lab.Options {
	options.Shrinking = func(percent int) {
		s.progress.Update("Shortening and explaining a failing run: %d %% of the budget is used",
			percent)
	}
	if s.Timed && !s.testsLevel() {
		options.RunLimit = func(ctx context.Context) (context.Context, context.CancelFunc) {
			return context.WithTimeout(ctx, time.Duration(s.runSeconds())*time.Second)
		}
	}
	return options
}

// explainSlowTrial rewrites the error of an interrupted trial run. It returns others unchanged.
func (s *session) explainSlowTrial(err error) error {
	slow, ok := errors.AsType[*lab.SlowRunError](err)
	if !ok {
		return err
	}
	return tooSlow(fmt.Sprintf("the trial run of %s did not end within %d s", s.name(),
		s.runSeconds()), slow.Activity)
}

// tooSlow returns the error for a program that finished no run in time.
func tooSlow(what string, observed lab.Activity) error {
	remedy := "Raise --seconds"
	if observed.Polling() != "" {
		remedy = "Let that loop sleep or wait for a signal, or raise --seconds"
	}
	return fmt.Errorf("%s, so the result is inconclusive.\n%v\n%s", what, observed, remedy)
}
