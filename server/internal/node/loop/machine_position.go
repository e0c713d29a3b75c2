package loop

import (
	"fmt"
	"runtime/debug"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/positions"
)

// positionCheck detects that something other than this server writes to the database of a
// machine.Resumer. It does not replace a lock, because another process can write between the check
// and the batch.
//
// Only the goroutine that calls the machine may use it. Its methods do nothing on a nil pointer.
// They report a failure by panicking with a machineError, which stops the node.
type positionCheck struct {
	machine machine.Resumer
	node    *Node
	checked bool // beforeBatch has run
	tracker positions.Tracker
}

func (c *positionCheck) read() machine.Position {
	defer c.node.stuckWatch.calls.begin("Position", 0).end()
	position, err := storedPosition(c.machine)
	if err != nil {
		panic(err)
	}
	return position
}

func (c *positionCheck) afterRestore() {
	if c != nil {
		c.tracker = positions.Tracker{Stored: c.read()}
	}
}

// firstCheckDelay returns how long a follower waits before the check for its first batch. Servers
// learn of a commit at nearly the same time, so two that share a database would often pass the
// check together. With different delays, the later one sees the other's batch, and stops before it
// has written anything.
func firstCheckDelay(id raft.NodeID) time.Duration {
	return time.Duration(1+id%7) * 15 * time.Millisecond
}

func (c *positionCheck) beforeBatch() {
	if c == nil {
		return
	}
	if !c.checked && c.node.Status().Role != raft.Leader {
		time.Sleep(firstCheckDelay(c.node.id))
	}
	c.checked = true
	c.verify()
}

// afterBatch records the batch's position, and reads the stored one. If another process then
// restores the earlier position, the next check sees it move backwards. Without this read, the
// position would only seem to lag.
func (c *positionCheck) afterBatch(last machine.Position) {
	if c != nil {
		c.tracker.Pass(last)
		c.verify()
	}
}

func (c *positionCheck) verify() {
	if stored := c.read(); !c.tracker.Accept(stored) {
		panic(&machineError{method: "Position", stack: debug.Stack(), err: fmt.Errorf(
			"the stored position is %.128q instead of %q or a later position from this server. "+
				"If another process uses the database, stop it, and start each server with an "+
				"empty database of its own. Otherwise check the machine with package machinetest",
			stored, c.tracker.Stored)})
	}
}
