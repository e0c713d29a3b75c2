// Package lab finds bugs in a user's own Raft. It runs the program in the simulator, first in a
// trial run to learn what the program can do (profile.go), and then under faults, one seed after
// another (search.go). A run that breaks a rule is shrunk and explained (explain.go), and can be
// replayed for the page (source.go).
//
// The packages below it run a program (step, wasi, mit, native), read its messages (dialect),
// connect it with the simulator (engine), check it (judge), and show the result (report, stage).
package lab

import (
	"context"
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/scenario"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/lab/dialect"
	"github.com/raftarium/raftarium/server/internal/lab/engine"
	"github.com/raftarium/raftarium/server/internal/lab/judge"
	"github.com/raftarium/raftarium/server/internal/lab/step"
)

// Lab tests one build of a program. Its methods may be called from several goroutines at once.
type Lab struct {
	Program step.Program
	Profile
	nodes int // 0 lets each seed choose
}

// Profile is what the trial run has shown about a program.
type Profile struct {
	Dialect *dialect.Dialect
	Timeout raft.Time // its election timeout, roughly
	// What it implements so far. Faults that need a missing part are left out.
	Replicates, Persists, Snapshots bool
}

// Run is a run as data, from which it can be repeated.
type Run struct {
	scenario.Case
	snapshotEvery int
}

// normalLink is fast, because programs are written for a tester without any delay.
var normalLink = trace.Link{Delay: 2 * raft.Millisecond, Jitter: 2 * raft.Millisecond}

// newRun returns a run without any faults or writes.
func (l *Lab) newRun(seed uint64, nodes int) Run {
	cfg := sim.DefaultConfig()
	cfg.Seed, cfg.Nodes, cfg.Link = seed, nodes, normalLink
	cfg.Clients, cfg.Fsync, cfg.SnapshotEvery = 0, 0, 0
	cfg.OneTry, cfg.Patient = true, 10*l.Timeout
	cfg.Raft.ElectionMin, cfg.Raft.ElectionMax = l.Timeout, 2*l.Timeout
	return Run{Case: scenario.Case{Config: cfg}}
}

func (l *Lab) course() bool   { return l.Program.Info().Interface == step.Course }
func (l *Lab) realTime() bool { return l.Program.Info().RealTime }

// cluster is a run in progress.
type cluster struct {
	*sim.Cluster
	session *engine.Session
	observe func(*trace.Event) // gets each event after the session; may be nil
	steps   uint64
	buffer  []trace.Event
}

// start starts the servers of a run. The fields of cfg that the lab knows are filled in.
func (l *Lab) start(r *Run, cfg engine.Config) (*cluster, error) {
	cfg.Program, cfg.Dialect, cfg.Timeout = l.Program, l.Dialect, l.Timeout
	cfg.SnapshotEvery = r.snapshotEvery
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

// step lets one thing happen that is due before a time. If there is none, it advances to that time
// and returns false. So a command comes before everything else that is due at its time.
func (c *cluster) step(before raft.Time) bool {
	happened := c.stepTo(before - 1)
	if !happened {
		c.Wait(before)
		c.session.Tick(c.Now())
	}
	return happened
}

// stepTo lets one thing happen that is due up to a time; false if there is none.
func (c *cluster) stepTo(until raft.Time) bool {
	var happened bool
	if c.buffer, happened = c.Step(until, c.buffer[:0]); happened {
		c.steps++
	}
	for i := range c.buffer {
		if c.session.Observe(&c.buffer[i]); c.observe != nil {
			c.observe(&c.buffer[i])
		}
	}
	if happened {
		c.session.Tick(c.Now())
	}
	return happened
}

// do carries out a command now. One that makes no sense now is ignored.
func (c *cluster) do(cmd trace.Command) {
	_ = c.Do(cmd) // a simulation refuses with an event
	c.flush()
}

// flush hands on the events of a command, without letting anything else happen.
func (c *cluster) flush() { c.stepTo(-1) }

// replay plays a run until its end or its first finding.
func (c *cluster) replay(ctx context.Context, r *Run) {
	over := func() bool { return c.finding() != nil || ctx.Err() != nil }
	runTo := func(at raft.Time) {
		for !over() && c.step(at) {
		}
	}
	for i := range r.Actions {
		if runTo(r.Actions[i].At); over() {
			return
		}
		c.do(r.Actions[i].Command)
	}
	runTo(r.End.At)
}
