package lab

// This file lets another package play its own workload and faults in the lab's simulator, so that
// a failure which it has found elsewhere can be shrunk, explained and replayed like any other.

import (
	"context"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Script describes a run of a program with the Course interface that the caller controls.
type Script struct {
	Name    string
	Seed    uint64 // the seed that the outcome reports
	Random  uint64 // the seed of the simulator
	Servers int
	// SlowFailures makes calls to unreachable servers block; see engine.Config.
	SlowFailures bool
	// Reported is called with each report of a server's harness.
	Reported func(raft.NodeID, *step.CourseBody)
	// Play is called before the servers start.
	Play func(*Controls)
}

// TryScript is like Try, for a run that a Script controls.
func (l *Lab) TryScript(ctx context.Context, s Script) (*Outcome, error) {
	run := l.newRun(s.Random, s.Servers)
	run.slowFailures = s.SlowFailures
	play := func(d *driver, _ raft.NodeID) {
		d.session.Reported = s.Reported
		s.Play(&Controls{d})
	}
	return l.try(ctx, s.Seed, run, []trap{{name: s.Name, needs: atStart, play: play}})
}

// Cost estimates the work that the run took, in steps of a process.
func (o *Outcome) Cost() int { return o.cost }

// External describes a failing run outside the lab's simulator.
type External struct {
	Finding          *judge.Finding
	Messages, Faults int
	// Record repeats the run, and passes the steps of the finding's server to executed.
	Record func(ctx context.Context, executed func(*engine.Execution)) error
}

// Unreplayable returns the outcome for a run outside the lab's simulator. Its verdict has a story
// with lines, but no run that can be shrunk, shown or saved.
func (l *Lab) Unreplayable(s Script, e *External) *Outcome {
	run := l.newRun(s.Random, s.Servers)
	run.End.At = e.Finding.At + 1
	return &Outcome{Seed: s.Seed, Run: run, Traps: []string{s.Name}, Finding: e.Finding,
		Messages: e.Messages, external: e}
}

// Controls are the operations of a Script. They have no effect after the run has stopped.
type Controls struct{ d *driver }

// Now returns the simulated time.
func (c *Controls) Now() raft.Time { return c.d.Now() }

// Stopped reports whether the run has a finding, has exceeded its budget, or was cancelled.
func (c *Controls) Stopped() bool { return c.d.stopped() }

// RunUntil runs the cluster until done returns true or limit has elapsed, and reports whether done
// returned true. Unless hold is nil, it is called for each reply, and returns an additional delay.
func (c *Controls) RunUntil(limit raft.Time, done func() bool, hold func() raft.Time) bool {
	d := c.d
	isReply := sends(0, 0, trace.ClassAppendReply, trace.ClassVoteReply)
	var replies []trace.EventID
	d.observe = func(ev *trace.Event) {
		if hold != nil && isReply(ev) {
			replies = append(replies, ev.ID)
		}
	}
	defer func() { d.observe = nil }()
	deadline := d.Now() + limit
	for d.runUntil(deadline-d.Now(), func() bool { return len(replies) > 0 || done() }) {
		for _, id := range replies {
			if by := hold(); by > 0 {
				d.command(trace.Command{Kind: trace.CommandMessage,
					Hand: trace.Handling{Act: trace.HandDelay, Message: id, By: by}})
			}
		}
		replies = nil
		if done() {
			return true
		}
	}
	return false
}

// AwaitProgress keeps the current faults until the connected majority makes progress, or the lab's
// own limits on progress have expired.
func (c *Controls) AwaitProgress() { c.d.awaitMajority(c.d.Replicates) }

// Write sends a write to a server, and returns its unique value.
func (c *Controls) Write(at raft.NodeID) int64 { return c.d.write(at) }

// Connect lets the given servers reach each other, and cuts all other links.
func (c *Controls) Connect(ids []raft.NodeID) {
	if len(ids) == c.d.run.Config.Nodes {
		c.d.heal()
	} else {
		c.d.command(trace.Command{Kind: trace.CommandPartition, Groups: [][]raft.NodeID{ids}})
	}
}

// SetLoss makes all links lose that many of a million messages, and delay and reorder the others by
// up to about maxDelay. A loss of 0 restores the normal links. Either reconnects all servers.
func (c *Controls) SetLoss(perMillion uint32, maxDelay raft.Time) {
	link := normalLink
	if perMillion > 0 {
		link.Loss, link.Reorder, link.Jitter = perMillion, 300_000, maxDelay/3
	}
	for _, from := range c.d.servers() {
		for _, to := range c.d.servers(from) {
			c.d.command(trace.Command{Kind: trace.CommandLink, From: from, To: to, Link: link})
		}
	}
}
