package lab

import (
	"context"
	"fmt"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/statereader"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Lab tests one build of a program. Its methods may be called from several goroutines at once.
type Lab struct {
	Program step.Program
	Profile
	nodes        int          // cluster size; 0 chooses a size for each seed
	points       []pausePoint // empty if no thread can be paused
	shrinkBudget int          // the constant of that name, except in tests
	exercise     *Exercise    // nil unless Options has one
	runLimit     RunLimit     // may be nil
	shrinking    func(int)    // see Options.Shrinking
	witness      witness

	// TryReserved, if set, lets the caller define the runs of some seeds. Try calls it first, and
	// returns its result unless both values are nil. It must be set before the first search.
	TryReserved func(ctx context.Context, seed uint64) (*Outcome, error)
}

// Profile describes the features of a program, as detected in the trial run.
type Profile struct {
	Dialect *dialect.Dialect
	Timeout raft.Time // approximate election timeout
	// These flags record the implemented features. Fault scripts that need a missing feature are
	// skipped.
	Replicates, Persists, Snapshots bool
	// Warnings are sentences about probable mistakes in the program, and about the lab's guesses.
	Warnings []string
	// Fields names the variables from which a replay draws the servers. No check uses them.
	Fields statereader.Fields

	// noRestarts and noSnapshots are the reasons why the lab cannot test these features even if the
	// program has them. They are empty if there is no such reason.
	noRestarts, noSnapshots string

	usesPreVotes bool // see engine.Config.UsesPreVotes
}

// Run holds the configuration and commands from which a simulation can be replayed.
type Run struct {
	scenario.Case
	snapshotEvery  int
	slowFailures   bool // see engine.Config.SlowFailures
	awaitsLoss     bool // see judge.Config.AwaitsLoss
	ignoresAnswers bool // see judge.Config.IgnoresAnswers
}

// normalLink is the default network link. Its latency is low, because users write their programs
// for test harnesses that have no network latency.
var normalLink = trace.Link{Delay: 2 * raft.Millisecond, Jitter: 2 * raft.Millisecond}

// newRun returns a run without any faults or writes.
func (l *Lab) newRun(seed uint64, nodes int) Run {
	cfg := sim.DefaultConfig()
	cfg.Seed, cfg.Nodes, cfg.Link = seed, nodes, normalLink
	cfg.Clients, cfg.Fsync, cfg.SnapshotEvery = 0, 0, 0
	cfg.OneTry, cfg.Patient = true, 10*l.Timeout
	cfg.Raft.ElectionMin, cfg.Raft.ElectionMax = l.Timeout, 2*l.Timeout
	return Run{Config: cfg}
}

func (l *Lab) isCourse() bool    { return l.Program.Info().Interface == step.Course }
func (l *Lab) hasHandlers() bool { return l.Program.Info().Handlers }
func (l *Lab) isRealTime() bool  { return l.Program.Info().RealTime }

// hasReads reports whether the lab's clients send reads.
func (l *Lab) hasReads() bool {
	if !l.isCourse() {
		return true
	}
	return l.Program.Info().Reads && (!l.hasScripts() || l.exercise.Reads)
}

// cluster is a run in progress.
type cluster struct {
	*sim.Cluster
	session *engine.Session
	observe func(*trace.Event)  // optional; called with each event after session.Observe
	endStep func(now raft.Time) // optional; called after the events of each step
	steps   uint64
	buffer  []trace.Event

	threadActions []threadAction
}

// start starts the cluster for a run. It sets Program, Dialect, Timeout and SnapshotEvery in cfg.
// Cancelling ctx interrupts the processes, and the caller must then discard the run.
func (l *Lab) start(ctx context.Context, r *Run, cfg engine.Config) (*cluster, error) {
	cfg.Context = ctx
	cfg.Program, cfg.Dialect, cfg.Timeout = l.Program, l.Dialect, l.Timeout
	cfg.SnapshotEvery, cfg.SlowFailures = r.snapshotEvery, r.slowFailures
	cfg.AwaitsLoss, cfg.UsesPreVotes = r.awaitsLoss, l.usesPreVotes
	cfg.IgnoresAnswers = r.ignoresAnswers
	if l.exercise != nil {
		cfg.Strict, cfg.NeedsNoVotes = true, l.exercise.NeedsNoVotes
		cfg.KeepsTimer = l.exercise.KeepsTimer
	}
	simulation := r.Config
	session := engine.NewSession(cfg, &simulation)
	c, err := sim.New(simulation)
	if err != nil {
		session.Close()
		return nil, fmt.Errorf("starting %s: %w", l.Program.Info().Name, err)
	}
	return &cluster{Cluster: c, session: session}, nil
}

func (c *cluster) finding() *judge.Finding { return c.session.Judge.Finding() }

// step runs the next simulation step that is due strictly before the given time. If there is none,
// it advances the clock to that time and returns false. A command that is issued next therefore
// precedes all other events with the same timestamp.
func (c *cluster) step(before raft.Time) bool {
	happened := c.stepTo(before - 1)
	if !happened {
		c.Wait(before)
		c.session.Tick(c.Now())
	}
	return happened
}

// stepTo runs the next simulation step that is due at or before until, and reports whether there
// was such a step.
func (c *cluster) stepTo(until raft.Time) bool {
	var happened bool
	c.buffer, happened = c.Step(until, c.buffer[:0])
	if happened {
		c.steps++
	}
	for i := range c.buffer {
		c.session.Observe(&c.buffer[i])
		if c.observe != nil {
			c.observe(&c.buffer[i])
		}
	}
	if c.endStep != nil {
		c.endStep(c.Now())
	}
	if happened {
		c.session.Tick(c.Now())
	}
	return happened
}

// do executes a command at the current time. A command that does not currently apply is ignored.
func (c *cluster) do(cmd trace.Command) {
	if c.doThreadCommand(cmd) {
		return
	}
	_ = c.Do(cmd) // the simulator reports a rejected command as an event
	c.flush()
}

// flush delivers the pending events of a command to the observers, without advancing the
// simulation.
func (c *cluster) flush() { c.stepTo(-1) }

// replay executes the commands of a run until the run ends, exceeds its budget, the judge
// reports a finding, or enough returns true.
func (c *cluster) replay(ctx context.Context, r *Run, enough func() bool) {
	over := func() bool {
		return c.finding() != nil || c.session.OverBudget() || ctx.Err() != nil || enough()
	}
	runTo := func(at raft.Time) {
		for !over() && c.step(at) {
		}
	}
	for i := range r.Actions {
		runTo(r.Actions[i].At)
		if over() {
			return
		}
		c.do(r.Actions[i].Command)
	}
	runTo(r.End.At)
}
