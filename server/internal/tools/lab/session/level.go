package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/leveltest"
	"github.com/raftarium/raftarium/internal/lab/runner/target"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/tools/lab/report"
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

// levelTest returns the test of the current build, which must have a level.
func (s *session) levelTest() leveltest.Test {
	level, _ := s.level()
	script := s.program.(*target.Script)
	return leveltest.Test{Level: level, Jobs: s.Jobs, Source: script.Text, Build: script.Edited,
		Previous: s.levelFailure}
}

// testLevel runs the examples and makes the runs that the page does. It returns the failing run, if
// there is one.
func (s *session) testLevel(ctx context.Context, l *lab.Lab,
	r *report.Report) (*lab.Failure, error) {
	test, began := s.levelTest(), time.Now()
	r.Level = &report.LevelTest{Level: *describeLevel(test.Level)}

	test.ExampleProgress = func(done, total int) {
		s.progress.Update("Testing: %d of %d examples", done, total)
	}
	test.Progress = func(done, total int) {
		r.SearchSeconds = time.Since(began).Seconds()
		s.progress.Update("Testing: %d of %d runs", done, total)
	}

	result, err := leveltest.RunIn(ctx, l, test)
	if errors.Is(err, leveltest.ErrInconclusive) {
		return nil, fmt.Errorf("%s: %w", s.name(), err)
	} else if err != nil {
		return nil, err
	}

	addTotals(r, &result.Totals)
	f := result.Failure
	r.Level.Examples = result.Examples
	if f == nil {
		s.levelFailure, r.Level.Passed = nil, true
		return nil, nil
	}

	if f.EarlierLevel != nil {
		r.EarlierLevel = describeLevel(*f.EarlierLevel)
	}
	if f.Verdict.Example != nil {
		return s.addExample(ctx, l, r, f), nil
	}

	s.levelFailure = f
	if !f.Replayed {
		r.Repeat = s.repeatCommand(f.Verdict.Seed)
	}
	s.addFailure(ctx, r, f.Failure)
	return f.Failure, nil
}

// addExample adds a failing example to the report. The page and --record need a run of a cluster,
// so for them it also searches for a failing run, and returns it if there is one.
func (s *session) addExample(ctx context.Context, l *lab.Lab, r *report.Report,
	f *leveltest.Failure) (run *lab.Failure) {
	test := s.levelTest()
	if s.Record.Path != "" || s.showsFailures() {
		s.progress.Update("Searching for a run that shows the failure in a cluster")
		test.SkipExamples, test.Build = true, nil
		if result, err := leveltest.RunIn(ctx, l, test); err == nil && result.Failure != nil {
			s.levelFailure, run = result.Failure, result.Failure.Failure
			s.addFailure(ctx, r, run)
		} else if s.Record.Path != "" {
			s.progress.Step("raftarium: nothing was recorded, because no cluster run failed")
		}
	}
	words := []string{"raftarium", "lab", "--level", r.Level.ID, s.Target.Path}
	r.Verdict, r.Source, r.Repeat = &f.Verdict, s.program.Info().Source, humanize.Shell(words...)
	r.ExampleFile, r.Verdict.Program = r.Verdict.Program, r.Program
	r.InSection = func(line int) bool {
		inSection, _ := cmp.Or(f.EarlierLevel, &test.Level).Line(test.Source, line)
		return inSection
	}
	return run
}

// blame records in the report which earlier level's code made a search fail, if any.
func (s *session) blame(ctx context.Context, r *report.Report) {
	if _, ok := s.level(); !ok || r.Verdict == nil {
		return
	}
	s.progress.Update("Searching for the level that has the bug")
	test := s.levelTest()
	if earlier := test.BlameRun(ctx, r.Verdict.Seed); earlier != nil {
		r.EarlierLevel = describeLevel(*earlier)
	}
}

func describeLevel(l levels.Level) *report.Level {
	return &report.Level{ID: l.ID, Number: l.Number, Title: l.Title}
}
