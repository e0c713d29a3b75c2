package leveltest

// This file finds out by experiment whether a bug is in the code of an earlier level.

import (
	"context"
	"slices"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/unitcheck"
)

// finding is the result of an experiment with an edited source.
type finding int

const (
	unknown finding = iota // it cannot be built, the example was skipped, or another test fails
	stillFails
	cured
)

// experiment repeats a failing example or run with another program. If confirm is set, the failure
// counts as fixed only if the program also passes the level's other tests.
type experiment func(program step.Program, confirm bool) finding

// blame returns the earlier level whose section has the bug, or nil if that is not established. The
// failure must remain when the current level's section is replaced with ours, and there must be
// exactly one earlier section whose replacement cures it.
func (t *Test) blame(repeat experiment) (culprit *levels.Level) {
	suspects := slices.DeleteFunc(t.Level.Earlier(), func(l levels.Level) bool {
		_, found := l.WithOurSection(t.Source)
		return !found || l.HasOurSection(t.Source)
	})
	control, found := t.Level.WithOurSection(t.Source)
	if t.Level.ID == levels.Final().ID {
		control, found = t.Source, true // the last test has no section
	}
	if t.Build == nil || len(suspects) == 0 || !found ||
		t.try(control, repeat, false) != stillFails {
		return nil
	}
	for _, l := range suspects {
		if source, _ := l.WithOurSection(t.Source); t.try(source, repeat, true) != cured {
			continue
		}
		if culprit != nil {
			return nil
		}
		culprit = &l
	}
	return culprit
}

func (t *Test) try(source string, repeat experiment, confirm bool) finding {
	program, err := t.Build(source)
	if err != nil {
		return unknown
	}
	defer program.Close()
	return repeat(program, confirm)
}

// blameExample is blame for a failing example. A fix must pass all examples.
func (t *Test) blameExample(ctx context.Context, failed unitcheck.Example) *levels.Level {
	return t.blame(func(program step.Program, confirm bool) finding {
		switch r, err := unitcheck.Run(ctx, program, []unitcheck.Example{failed}, nil); {
		case r.Verdict != nil:
			return stillFails
		case err != nil || r.Passed == 0 || (confirm && !t.passesExamples(ctx, program)):
			return unknown
		}
		return cured
	})
}

// BlameRun returns the earlier level whose code makes the run with a seed fail, or nil if that is
// not established. Any change of the code can lead to a run that passes by chance, so a fix must
// pass all examples and all of the level's runs.
func (t *Test) BlameRun(ctx context.Context, seed uint64) *levels.Level {
	return t.blame(func(program step.Program, confirm bool) finding {
		l, err := lab.New(ctx, program, t.Level.Options())
		if err != nil {
			return unknown
		}
		switch o, err := l.Try(ctx, seed); {
		case err != nil:
			return unknown
		case o.Finding != nil:
			return stillFails
		case o.Inconclusive:
			return unknown
		case confirm && !(t.passesRuns(ctx, l) && t.passesExamples(ctx, program)):
			return unknown
		}
		return cured
	})
}

func (t *Test) passesExamples(ctx context.Context, program step.Program) bool {
	r, err := unitcheck.Run(ctx, program, unitcheck.For(t.Level.Number), nil)
	return err == nil && r.Verdict == nil
}

func (t *Test) passesRuns(ctx context.Context, l *lab.Lab) bool {
	quiet := Test{Level: t.Level, Jobs: t.Jobs}
	failed, totals, err := quiet.search(ctx, l)
	return err == nil && failed == nil && totals.Inconclusive == 0
}
