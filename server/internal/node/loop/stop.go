package loop

import (
	"context"

	"github.com/raftarium/raftarium/raft"
)

// This file stops a node. The server calls HandOver (if handlers are running), StepDown, Stop,
// Flush, and then Release and CloseStoreAccess in any order. It may call Halt at any time.

// HandOver transfers leadership to another server if this node is the leader, and waits until the
// transfer has ended or ctx is done. Unlike StepDown, it leaves the node able to serve reads and
// writes. The node remains the leader if no other server can take over, but does not accept the
// leadership back.
//
// A proposal that is not committed when the leader changes has an unknown outcome. The node
// therefore commits its log first, and meanwhile refuses new proposals in the way that a transfer
// does, so that they are retried.
func (n *Node) HandOver(ctx context.Context) {
	settled, leads := make(chan struct{}), false
	defer n.Post(func(raft.Time) { n.settled = nil })
	if !n.Do(ctx.Done(), func(raft.Time) {
		st := n.status.Load()
		conf, err := st.Config.Unpack()
		n.host.Leave()
		leads = err == nil && st.Role == raft.Leader && len(conf.Voters) > 1
		if leads {
			n.settled = settled
		}
	}) || !leads {
		return
	}
	select {
	case <-settled:
	case <-n.failed:
		return
	case <-ctx.Done():
		return
	}
	select {
	case <-n.Submit(&Request{Kind: raft.InputTransfer}):
	case <-ctx.Done():
	}
}

// StepDown transfers leadership to another server if this node is the leader. It waits until the
// node is no longer the leader, the node fails, or ctx is done. Afterwards the node does not
// campaign, and serves no reads.
func (n *Node) StepDown(ctx context.Context) {
	done := make(chan struct{})
	n.Do(ctx.Done(), func(raft.Time) {
		n.host.StepDown()
		n.steppedDown = done
	})
	select {
	case <-done:
	case <-n.failed:
	case <-ctx.Done():
	}
}

// Stop waits until all pending writes are durable and the machine is idle, or until ctx is done. It
// then stops the loop, and waits for it without a timeout.
func (n *Node) Stop(ctx context.Context) {
	saved := make(chan struct{})
	n.Do(ctx.Done(), func(raft.Time) { n.draining = saved })
	select {
	case <-saved:
	case <-ctx.Done():
	}
	n.quitOnce.Do(func() { close(n.quit) })
	<-n.ended
}

// Halt makes the loop exit, and does not wait for that. If the node is the leader, its last
// iteration may still tell a follower to take over.
func (n *Node) Halt() {
	n.Post(func(raft.Time) { n.host.StepDown() })
	n.quitOnce.Do(func() { close(n.quit) })
}

// Quitting reports whether the loop has been told to exit.
func (n *Node) Quitting() bool {
	select {
	case <-n.quit:
		return true
	default:
		return false
	}
}

// Flush waits for the remaining disk I/O, snapshots and background goroutines, and saves the event
// history.
func (n *Node) Flush() {
	n.saves.Close()
	n.disk.close()
	n.background.Wait()
	n.saveHistory()
}

// Release waits for the last call to the state machine. It then releases what the node has taken
// from the machine, and waits until that is done, also for a backup.
func (n *Node) Release() {
	if n.worker != nil {
		<-n.worker.done
	}
	n.host.Release()
	n.resources.close()
}
