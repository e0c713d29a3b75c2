package coursetests

// This file plays a test in the lab's simulator, instead of the course's network. The test takes
// the same decisions, but messages and calls of Start take milliseconds.

import (
	"context"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
)

// labRun is the part of a cluster that connects it to a run of the lab.
type labRun struct {
	*lab.Controls
	holdsReplies bool
	lossy        bool            // the links of the simulator lose messages
	commands     map[int64]int64 // the test's command for each value that the lab has written
}

// playInLab returns the outcome of a test in the lab's simulator.
func (cfg *Config) playInLab(ctx context.Context, t test, script lab.Script) (*lab.Outcome, error) {
	c := newCluster(ctx, cfg, t, rng.New(script.Random).Split(t.name, 1))
	c.inLab = &labRun{holdsReplies: script.SlowFailures, commands: map[int64]int64{}}
	script.Reported = func(id raft.NodeID, report *step.CourseBody) {
		translated := *report
		translated.Command = c.inLab.commands[report.Command]
		c.record(c.servers[id-1], &translated)
	}
	script.Play = func(controls *lab.Controls) {
		c.inLab.Controls = controls
		t.play(c)
		if c.stalled {
			controls.AwaitProgress()
		}
	}
	return cfg.TryScript(ctx, script)
}

// runInLab implements runUntil.
func (c *cluster) runInLab(limit raft.Time, done func() bool) bool {
	var hold func() raft.Time
	if c.reordering && c.inLab.holdsReplies {
		hold = c.replyHold
	}
	reached := c.inLab.RunUntil(limit, done, hold)
	c.now = c.inLab.Now()
	if c.inLab.Stopped() {
		c.abandon()
	}
	return reached
}

// updateLinks passes the state of the network to the simulator, if it has changed.
func (c *cluster) updateLinks(reconnected bool) {
	if c.lossy != c.inLab.lossy {
		c.inLab.lossy, reconnected = c.lossy, true
		var loss uint32
		if c.lossy {
			loss = 1_000_000 / lossOneIn
		}
		c.inLab.SetLoss(loss, maxLossyDelay)
	}
	if reconnected {
		c.inLab.Connect(c.linked)
	}
}

// writeInLab sends commands to a server, and reports whether it did. It does not send them to a
// server that would refuse them, because each takes several milliseconds and lengthens the run.
func (c *cluster) writeInLab(s *server, first int64, count int) bool {
	for i := 0; i < count && s.leader; i++ {
		c.inLab.commands[c.inLab.Write(s.node())] = first + int64(i)
	}
	return s.leader
}
