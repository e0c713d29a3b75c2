package lab

// This file retains a violation from the runs that New makes to examine a program. The search need
// not repeat those runs, for example in a shard, and must not pass a program that failed in one.

import (
	"context"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft/trace"
)

// witness is a run of New in which the program crashed or violated a safety rule.
type witness struct {
	outcome *Outcome // nil if there is no such run
	err     error    // set if the lab may have caused the finding; see checkSupported
}

// retainEvents makes o collect the events of a run that is about to begin, if the run cannot be
// replayed.
func (l *Lab) retainEvents(c *cluster, o *Outcome) {
	if l.isRealTime() {
		o.header = l.header(c)
		c.observe = func(ev *trace.Event) { o.events = append(o.events, markInferred(ev)) }
	}
}

// hasTerminated reports whether f is a panic or an exit. Unlike other findings, these depend
// neither on how the lab reads the messages nor on the machine's speed.
func hasTerminated(f *judge.Finding) bool {
	return f != nil && (f.Rule.Check == string(step.Panicked) ||
		f.Rule.Check == string(step.Exited))
}

// keepTermination makes the run of d the witness if a process panicked or exited in it. o has the
// run's retained events. The runs of an exercise count only after keepConfirmed.
func (l *Lab) keepTermination(d *driver, o *Outcome) {
	if l.witness.outcome == nil && l.exercise == nil && hasTerminated(d.finding()) {
		d.finish()
		l.keep(d.cluster, d.run, o)
	}
}

// keepConfirmed replays the run of d if it had a crash or a safety violation, and makes it the
// witness if the replay has one too. The first finding may have been wrong, because the messages
// were not recognised yet, or because recording variables slows a program down.
func (l *Lab) keepConfirmed(ctx context.Context, d *driver) error {
	counts := func(f *judge.Finding) bool {
		if f == nil || l.isPending(f) {
			return false
		}
		// The scripts of an exercise avoid the rules of later exercises, and these runs do not.
		return f.Rule.Kind == verdict.Crash || (f.Rule.Kind == verdict.Safety && !l.hasScripts())
	}
	if l.witness.outcome != nil || l.isRealTime() || !counts(d.finding()) {
		return nil
	}

	d.finish()
	run := *d.run
	// The trial run may have taken snapshots even though this exercise does not use them (see
	// Exercise.Snapshots). Disable snapshots for the replay.
	if l.hasScripts() && !l.Snapshots {
		run.snapshotEvery = 0
	}

	limited, cancel := l.limitRun(ctx)
	defer cancel()
	c, err := l.replayRun(limited, &run, engine.Config{})
	if err != nil {
		return err
	}

	if counts(c.finding()) {
		l.keep(c, &run, &Outcome{})
		return nil
	}
	return c.interruption(ctx, limited)
}

func (l *Lab) keep(c *cluster, run *Run, o *Outcome) {
	o.Seed, o.Traps = trialSeed, []string{trialName}
	o.Run, o.Finding, o.Messages = *run, c.finding(), c.session.Messages
	o.cost, o.warnings = c.cost(), warnings(&c.session.Observed)
	l.witness = witness{o, l.checkSupported(c)}
}
