package leveltest

import (
	"context"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/examples"
	"github.com/raftarium/raftarium/internal/lab/step"
)

// runExamples runs the examples of the level and of the earlier levels, unless they are skipped.
func (t *Test) runExamples(ctx context.Context, program step.Program) (*Result, error) {
	if t.SkipExamples {
		return &Result{}, nil
	}
	found, err := examples.Run(ctx, program, examples.For(t.Level.Number), t.ExampleProgress)
	if err != nil {
		return nil, err
	}
	r := &Result{Examples: found.Passed}
	if found.Verdict == nil {
		return r, nil
	}
	if t.Failed != nil {
		t.Failed(&Result{Examples: r.Examples,
			Failure: &Failure{Failure: &lab.Failure{Verdict: *found.Verdict}}})
	}
	earlier := t.blameExample(ctx, found.Failed)
	if earlier != nil && earlier.Number != found.Verdict.Example.Level {
		// An example of the bug's own level shows it more directly.
		own, _ := examples.Run(ctx, program, examples.Of(earlier.Number), nil)
		if own.Verdict != nil {
			found = own
		}
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	r.Failure = &Failure{Failure: &lab.Failure{Verdict: *found.Verdict}, EarlierLevel: earlier}
	return r, nil
}
