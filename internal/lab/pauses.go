package lab

// This file makes pauses of single threads part of a run. A pause is a command like any other, so
// it is replayed and shrunk with the rest. The simulator does not know these commands: the cluster
// passes them to the engine instead.

import (
	"encoding/json"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// The lab's own kinds of command. They are never stored or sent to the page.
const (
	// commandPauseThread pauses a thread of Node. Value is an engine.PauseRequest in JSON.
	commandPauseThread trace.CommandKind = 254
	// commandResumeThreads ends the pauses of all servers.
	commandResumeThreads trace.CommandKind = 255
)

// threadAction is a command for threads that took effect.
type threadAction struct {
	sim.Action
	after int // the number of the simulator's actions that precede it
}

// doThreadCommand executes cmd if it is one of the lab's own commands, and reports whether it is.
func (c *cluster) doThreadCommand(cmd trace.Command) bool {
	var applied bool
	switch cmd.Kind {
	case commandPauseThread:
		var request engine.PauseRequest
		applied = json.Unmarshal([]byte(cmd.Value), &request) == nil &&
			c.session.PauseThread(cmd.Node, request)
	case commandResumeThreads:
		applied = c.session.ResumeThreads()
	default:
		return false
	}
	if applied {
		c.threadActions = append(c.threadActions, threadAction{after: len(c.Cluster.Actions()),
			At: c.Now(), Command: cmd})
	}
	return true
}

// Actions returns the commands that took effect, including those for threads, in order.
func (c *cluster) Actions() []sim.Action {
	all := c.Cluster.Actions()
	for i, a := range c.threadActions {
		all = slices.Insert(all, a.after+i, a.Action)
	}
	return all
}

// pauseThreads requests pauses for the next n threads of a server that match the request.
func (d *driver) pauseThreads(id raft.NodeID, n int, request engine.PauseRequest) {
	text, _ := json.Marshal(request) // it has only strings and numbers
	for range n {
		d.command(trace.Command{Kind: commandPauseThread, Node: id, Value: string(text)})
	}
}

// awaitPause waits until a thread of a server is paused, and reports whether that happened in time.
func (d *driver) awaitPause(id raft.NodeID, limit raft.Time) bool {
	return d.runUntil(limit, func() bool { return d.session.HasPausedThread(id) })
}

func (d *driver) resumeThreads() { d.command(trace.Command{Kind: commandResumeThreads}) }
