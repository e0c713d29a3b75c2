package lab

import (
	"context"

	"github.com/raftarium/raftarium/internal/lab/engine"
)

// Recheck is the result of testing a new build of a program on the failure of an earlier build.
type Recheck struct {
	// Passes is true if neither the seed nor the shrunk run breaks a rule. It is false if one of
	// them fails, or if the lab cannot tell.
	Passes bool
	// Replayed is the outcome of the shrunk run, if that fails although the seed passes.
	Replayed *Outcome
}

// Recheck runs the seed of an earlier build's failure, and then replays the shrunk run. The seed
// alone does not show that the bug is fixed, because any change to the program may lead the seed's
// fault scripts to other commands.
func (l *Lab) Recheck(ctx context.Context, earlier *Failure) (Recheck, error) {
	was := earlier.lab
	if l.isRealTime() || was.isRealTime() || l.isCourse() != was.isCourse() ||
		l.lacksFeatureOf(was) || !earlier.HasRun() {
		return Recheck{}, nil // the run cannot be repeated, or needs a feature that is now missing
	}

	ctx, cancel := l.limitRun(ctx)
	defer cancel()
	o, err := l.Try(ctx, earlier.outcome.Seed)
	if err != nil || ctx.Err() != nil || o.Finding != nil || o.Inconclusive {
		return Recheck{}, err
	}

	run := earlier.outcome.Run
	c, err := l.replayRun(ctx, &run, engine.Config{})
	switch {
	case err != nil || ctx.Err() != nil:
		return Recheck{}, err
	case l.isPending(c.finding()):
		return Recheck{Passes: true}, nil // the seed has passed, and the shrunk run shows nothing
	case c.finding() == nil:
		return Recheck{Passes: !c.session.OverBudget()}, nil
	}

	o = &Outcome{Seed: o.Seed, Run: run, Finding: c.finding(), Messages: c.session.Messages,
		cost: c.cost(), warnings: warnings(&c.session.Observed)}
	return Recheck{Replayed: o}, l.checkSupported(c)
}

// lacksFeatureOf reports whether log replication, persistence or snapshots are enabled in the Lab
// of an earlier build (the argument was), but not in l.
func (l *Lab) lacksFeatureOf(was *Lab) bool {
	lostReplication := was.Replicates && !l.Replicates
	lostPersistence := was.Persists && !l.Persists
	lostSnapshots := was.Snapshots && !l.Snapshots
	return lostReplication || lostPersistence || lostSnapshots
}
