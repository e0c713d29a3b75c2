package loop

import (
	"fmt"
	"runtime/debug"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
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

	initial machine.Position // read at the start, or after the latest restore
	latest  machine.Position // passed to the latest batch since then, or else equal to initial
	// advanced is set once Position has returned the position of a batch. Until then initial is
	// accepted too, because a machine may read its position only when it opens its database.
	advanced bool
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
		c.initial = c.read()
		c.latest = c.initial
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
	if stored := c.read(); stored != c.latest && (c.advanced || stored != c.initial) {
		panic(&machineError{method: "Position", stack: debug.Stack(), err: fmt.Errorf(
			"the stored position is %.128q instead of %q. If another process uses the database, "+
				"stop it, and start each server with an empty database of its own. Otherwise "+
				"make Position return the position of the latest batch", stored, c.latest)})
	}
}

func (c *positionCheck) afterBatch(last machine.Position) {
	if c != nil {
		c.latest = last
		c.advanced = c.advanced || c.read() == last
	}
}
