package lab

import (
	"context"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/blame"
	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
)

// Failure is a failing run with its verdict.
type Failure struct {
	Verdict verdict.Verdict
	lab     *Lab
	outcome *Outcome
}

const (
	// maxPrints is the number of printed lines that are retained for a run, and shownPrints is the
	// number that a verdict includes.
	maxPrints, shownPrints = 20_000, 8
)

// Explain minimizes a failing run and builds its verdict. The result does not depend on the
// speed of the machine.
func (l *Lab) Explain(ctx context.Context, failed *Outcome) (*Failure, error) {
	return l.explain(ctx, failed, l.shrink)
}

// Describe builds the verdict of a failing run without minimizing it, which is much faster.
func (l *Lab) Describe(ctx context.Context, failed *Outcome) (*Failure, error) {
	return l.explain(ctx, failed, func(context.Context, *Outcome) {})
}

func (l *Lab) explain(ctx context.Context, failed *Outcome,
	shrink func(context.Context, *Outcome)) (*Failure, error) {
	o := *failed
	executed := blame.History{Stalled: o.Finding.Rule.Kind == verdict.Liveness,
		Deadlocked: o.Finding.Rule.Check == string(step.Deadlock)}
	// Runs that exceed a resource limit are not shrunk, because each replay would take seconds.
	slow := slices.Contains([]step.FailureKind{step.BusyLoop, step.Memory, step.Output},
		step.FailureKind(o.Finding.Rule.Check))

	// Shrinking and replaying need a deterministic run of the lab's simulator. That excludes runs
	// in real time and external runs (see Lab.Unreplayable).
	if !l.isRealTime() && o.external == nil {
		if !slow {
			l.findCauseOfAnswer(ctx, &o)
			l.findEarlierLoss(ctx, &o)
			l.findUnstoredEntry(ctx, &o)
			shrink(ctx, &o)
		}

		c, err := l.replayRun(ctx, &o.Run, engine.Config{Print: func(p verdict.Print) {
			o.prints = keepRecent(o.prints, p)
		}, Executed: executed.Add})
		if err != nil {
			return nil, err
		}
		if f := c.finding(); f != nil {
			// The shrinker may have left commands that no longer have any effect.
			o.Finding, o.Messages, o.Run.Actions = f, c.session.Messages, c.Actions()
			o.pauses, executed.Messages = c.session.Pauses, c.session.Judge
		}
	} else {
		o.Finding = o.Finding.WithObservedTitle()
	}

	f := o.Finding
	if o.external != nil && l.Program.Info().Source != nil {
		if err := o.external.Record(ctx, executed.Add); err != nil {
			return nil, err
		}
	}
	l.addLines(f, &executed, &o)

	story := l.withPauses(withFaults(f, &o.Run), o.pauses, f.Server)
	failure := &Failure{lab: l, outcome: &o, Verdict: verdict.Verdict{
		Program: l.Program.Info().Name, Seed: o.Seed, Kind: f.Rule.Kind, Check: f.Rule.Check,
		Title: f.Title, Server: uint32(f.Server), At: int64(f.At), End: int64(o.Run.End.At),
		Story: story, Rule: f.Rule.Text, Section: f.Rule.Section, Exhibit: f.Rule.Exhibit,
		Prints: printsAround(o.prints, story, f.Rule.Kind,
			l.printLag()), Detail: f.Detail, Servers: o.Run.Config.Nodes,
		Faults: o.faults(), Messages: o.Messages,
		OriginalMessages: failed.Messages, Warnings: failed.warnings,
	}}

	keepProvenMark(&failure.Verdict)
	l.relabel(&failure.Verdict, f)
	return failure, ctx.Err()
}

// replayRun replays a run to its end or first finding, stops its processes, and returns the
// cluster.
func (l *Lab) replayRun(ctx context.Context, r *Run, cfg engine.Config) (*cluster, error) {
	c, err := l.start(ctx, r, cfg)
	if err != nil {
		return nil, err
	}
	defer c.session.Close()
	c.KeepActions()
	c.replay(ctx, r, func() bool { return false })
	return c, nil
}

// shrink replaces o.Run with the smallest run that it can find that violates the same rule.
func (l *Lab) shrink(ctx context.Context, o *Outcome) {
	retrier := l.newRetrier(ctx, o)
	if retrier.simplifyStall(o) {
		return
	}
	fails := retrier.fails
	if without := o.Run; without.snapshotEvery != 0 {
		without.snapshotEvery = 0
		if _, failed := fails(without); failed {
			o.Run = without
		}
	}
	o.Run.Case, _ = scenario.Shrinker{KeepSettings: true, MinNodes: 3,
		Fails: func(k *scenario.Case) (raft.Time, bool) {
			r := o.Run
			r.Case = *k
			return fails(r)
		}}.Shrink(o.Run.Case, maxShrinkRuns)
	o.Run.End.At = max(o.Run.End.At, retrier.failedAt+1)
}

func keepRecent(prints []verdict.Print, p verdict.Print) []verdict.Print {
	if len(prints) == maxPrints {
		prints = slices.Delete(prints, 0, maxPrints/2)
	}
	return append(prints, p)
}
