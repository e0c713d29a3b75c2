package loop

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// After a fatal error, the node loop keeps running so that the server can report the error and shut
// down. But it no longer steps the core, discards messages and refuses requests.

// fail stops the node after a fatal error of the store or the core.
func (n *Node) fail(err error) { n.failBecause(raft.WhySaveFailed, err) }

// Broken implements host.Env.
func (e env) Broken(b raft.Broken) {
	if e.machineAtFault {
		e.failBecause(raft.WhyMachineFailed, b)
	} else {
		e.fail(b)
	}
}

// failBecause stops the node. Requests in progress fail with an unknown outcome.
func (n *Node) failBecause(why raft.Reason, err error) {
	if n.err == nil {
		n.err, n.failReason = err, why
		n.Log.Error("the node has stopped", "node", n.id.String(), "why", err.Error())
		st := n.currentStatus()
		n.publishStatus(n.status.Load(), &st)
		close(n.failed)
		if n.Fatal != nil {
			n.Fatal(err)
		}
	}
	n.host.RefuseHeld(why)
	for ref, a := range n.waiting {
		n.sendReply(a, Reply{Outcome: raft.OutcomeUnknown, Why: why})
		delete(n.waiting, ref)
	}
	n.flush()
}

// FailReason returns the reason that clients are given for the node's fatal error. It may be called
// only after Err has returned that error.
func (n *Node) FailReason() raft.Reason { return n.failReason }

// currentStatus returns the status of the core. A node that has failed claims no role, and knows no
// leader.
func (n *Node) currentStatus() raft.Status {
	st := n.host.Node().Status()
	if n.err != nil {
		st.Role, st.Leader, st.Transfer, st.Stopped = raft.Follower, 0, 0, true
	}
	return st
}

// stepHost steps the host, for the last time in the iteration in which the node fails.
func (n *Node) stepHost() {
	if n.halted {
		return
	}
	n.host.Do(n.now)
	n.halted, n.machineAtFault = n.err != nil, false
	if n.halted && !n.host.Status().Stopped { // otherwise the core has recorded the event
		n.host.Tell(n.now, trace.EventID{},
			trace.Decided{Note: raft.Note{Kind: raft.NoteStopped, Why: n.failReason}})
	}
}
