package lab

// This file connects the lab to package statereader, which shows the real values of a program's
// variables in place of inferred ones.

import (
	"cmp"
	"context"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/statereader"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// findFields sets l.Fields. It repeats the trial run while the servers record their variables,
// because the first trial run could not read the messages yet.
func (l *Lab) findFields(ctx context.Context) error {
	if l.Program.Info().Source == nil || l.isRealTime() {
		return nil
	}

	limited, cancel := l.limitRun(ctx)
	defer cancel()

	r := l.newTrialRun(3)
	evidence := statereader.NewTrial(r.Config.Nodes, l.Dialect.LastEntry)
	c, err := l.start(limited, &r, engine.Config{Executed: func(e *engine.Execution) {
		evidence.Executed(e.Server, e.Result)
	}})
	if err != nil {
		return err
	}
	defer c.session.Close()

	c.observe = evidence.Observe
	trialCtx, stop := context.WithCancel(limited)
	defer stop()
	c.endStep = func(now raft.Time) {
		// Recording a stalled trial run to its end is slow and confirms little. With handlers, the
		// variables can be found by their names instead.
		if l.hasHandlers() && !c.session.Applies && now > 4*l.Timeout {
			stop()
		}
	}

	t := &trial{driver: l.newDriver(trialCtx, c, &r)}
	t.onlyCrashes = true
	t.play()
	if ctx.Err() == nil && limited.Err() != nil {
		// Recording is much slower than running, and no check needs the variables.
		l.Warnings = append(l.Warnings, "Recording the program's variables took too long, so "+
			"replays show inferred values. Raise --seconds to see the real ones.")
		return l.keepConfirmed(ctx, t.driver)
	}

	l.Fields = evidence.Confirm(t.written)
	if l.hasHandlers() {
		l.Fields = evidence.Complete(l.Fields)
	}
	return cmp.Or(ctx.Err(), l.keepConfirmed(ctx, t.driver))
}

// startShown starts the cluster for a run that is shown or recorded, and passes its events to emit.
// The events about the servers' states have the real values where the lab can read them.
func (l *Lab) startShown(ctx context.Context, r *Run, cfg engine.Config,
	emit func(*trace.Event)) (*cluster, error) {
	if l.Fields.IsZero() {
		c, err := l.start(ctx, r, cfg)
		if err == nil {
			c.observe = func(ev *trace.Event) { emit(new(markInferred(ev))) }
		}
		return c, err
	}

	var c *cluster
	overlay := statereader.NewOverlay(statereader.Config{Fields: l.Fields, Servers: r.Config.Nodes,
		HasLast: l.Dialect.LastEntry, Applies: l.isCourse(), Emit: emit,
		Entry: func(index raft.Index, term raft.Term, value int64) raft.Entry {
			return c.session.Entry(index, term, value)
		}})

	executed := cfg.Executed
	cfg.Executed = func(e *engine.Execution) {
		overlay.Executed(e.Server, uint32(e.Boot), e.Result.Trace)
		overlay.SetElectionTimer(e.Server, e.ElectionDue)
		if executed != nil {
			executed(e)
		}
	}

	c, err := l.start(ctx, r, cfg)
	if err == nil {
		c.observe, c.endStep = overlay.Observe, overlay.EndStep
	}
	return c, err
}
