package session

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/leveltest"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/server/internal/lab/report"
	"github.com/raftarium/raftarium/server/internal/lab/target"
)

// build builds the target. With --level, only a file from the page is accepted.
func (s *session) build(ctx context.Context) (step.Program, error) {
	if s.Level == nil {
		return s.Target.Build(ctx)
	}
	return s.Target.BuildScript(ctx, *s.Level)
}

// level returns the level whose faults and rules apply to the current build. A file from the page
// has the last test as its default, and other programs have no level.
func (s *session) level() (levels.Level, bool) {
	if s.Level != nil {
		return *s.Level, true
	}
	_, isScript := s.program.(*target.Script)
	return levels.Final(), isScript
}

// labOptions returns the options of the level, if there is one, with those of the command line.
func (s *session) labOptions() lab.Options {
	level, ok := s.level()
	if !ok {
		return s.Lab
	}
	options := level.Options()
	if s.Lab.Nodes != 0 {
		options.Nodes = s.Lab.Nodes
	}
	if s.Lab.Mapping != nil {
		options.Mapping = s.Lab.Mapping
	}
	return options
}

// testsLevel reports whether the round is the page's test of a level, and not a search whose runs
// the flags choose.
func (s *session) testsLevel() bool {
	_, ok := s.level()
	return ok && !s.OneSeed && (s.Level != nil || !s.CustomSearch)
}

// limitLevel applies --seconds to the whole round of --level. The cause of the returned context is
// the error to report. The test has a fixed number of runs, so it has no time limit by default.
func (s *session) limitLevel(ctx context.Context) (context.Context, context.CancelFunc) {
	if s.Level == nil || !s.Timed {
		return ctx, func() {}
	}
	return context.WithTimeoutCause(ctx, time.Duration(s.Seconds)*time.Second,
		fmt.Errorf("the test of %s did not end within %d s, so it has no result: raise --seconds",
			s.name(), s.Seconds))
}

// testLevel makes the runs that the page makes. It returns nil if none of them fails.
func (s *session) testLevel(ctx context.Context, l *lab.Lab,
	r *report.Report) (*lab.Failure, error) {
	level, _ := s.level()
	r.Level = &report.LevelTest{Level: *describeLevel(level)}
	began := time.Now()
	result, err := leveltest.RunIn(ctx, l, leveltest.Test{Level: level, Jobs: s.Jobs,
		Source: s.program.(*target.Script).Text, Previous: s.levelFailure,
		Progress: func(done, total int) {
			r.SearchSeconds = time.Since(began).Seconds()
			s.progress.Update("Testing: %d of %d runs", done, total)
		}})
	if errors.Is(err, leveltest.ErrInconclusive) {
		return nil, fmt.Errorf("%s: %w", s.name(), err)
	} else if err != nil {
		return nil, err
	}
	addTotals(r, &result.Totals)
	if s.levelFailure = result.Failure; result.Failure == nil {
		r.Level.Passed = true
		return nil, nil
	}
	if !result.Failure.Replayed {
		r.Repeat = s.repeatCommand(result.Failure.Verdict.Seed)
	}
	s.addFailure(r, result.Failure.Failure)
	return result.Failure.Failure, nil
}

// blame records in the report which earlier level's code caused the failure, if any.
func (s *session) blame(r *report.Report) {
	level, ok := s.level()
	if !ok {
		return
	}
	if earlier, ok := level.Blame(s.program.(*target.Script).Text, r.Verdict); ok {
		r.EarlierLevel = describeLevel(earlier)
	}
}

func describeLevel(l levels.Level) *report.Level {
	return &report.Level{ID: l.ID, Number: l.Number, Title: l.Title}
}
