package leveltest

import (
	"cmp"
	"context"
	"slices"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/unitcheck"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// runExamples runs the examples of the level and of the earlier levels, unless they are skipped.
func (t *Test) runExamples(ctx context.Context, program step.Program) (*Result, error) {
	if t.SkipExamples {
		return &Result{}, nil
	}

	found, err := unitcheck.Run(ctx, program, unitcheck.For(t.Level.Number), t.ExampleProgress)
	if err != nil {
		return nil, err
	}
	r := &Result{Examples: found.Passed}
	if found.Verdict == nil {
		return r, nil
	}

	if t.Failed != nil {
		t.Failed(&Result{Examples: r.Examples, Failure: t.exampleFailure(*found.Verdict, nil)})
	}

	earlier := t.blameExample(ctx, found.Failed)
	if earlier != nil && earlier.Number != found.Verdict.Example.Level {
		// An example of the bug's own level shows it more directly.
		own, _ := unitcheck.Run(ctx, program, unitcheck.Of(earlier.Number), nil)
		if own.Verdict != nil {
			found = own
		}
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}

	r.Failure = t.exampleFailure(*found.Verdict, earlier)
	return r, nil
}

// exampleFailure returns the failure for a verdict. A correct line throws an error, or sends a
// wrong field, if another line has given it a bad value. A line therefore stays marked as wrong
// only in the section of the current or the blamed level. A line that throws must also differ from
// the lines of our solution.
func (t *Test) exampleFailure(v verdict.Verdict, earlier *levels.Level) *Failure {
	level := cmp.Or(earlier, &t.Level)
	v.Example = new(*v.Example)
	v.Example.Calls = slices.Clone(v.Example.Calls)
	for i, c := range v.Example.Calls {
		lines := slices.Clone(c.Lines)
		for k, line := range lines {
			if line.Wrong {
				inSection, isOurs := level.Line(t.Source, line.Number)
				lines[k].Wrong = inSection && !(isOurs && v.Kind == verdict.Crash)
			}
		}
		v.Example.Calls[i].Lines = lines
	}
	return &Failure{Failure: &lab.Failure{Verdict: v}, EarlierLevel: earlier}
}
