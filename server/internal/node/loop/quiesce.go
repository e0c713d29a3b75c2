package loop

import "github.com/raftarium/raftarium/raft"

// The core decides when a group quiesces (raft/quiesce.go). The loop only reports the conditions
// outside the core that must keep the group awake.

// Quiescent reports whether the group is idle and has stopped sending heartbeats.
func (n *Node) Quiescent() bool { return n.status.Load().Quiescent }

// connectionLost wakes the group from quiescence because a peer connection has closed. The wake-up
// is queued even if the group is awake now, because an earlier heartbeat in the mailbox may be
// about to quiesce the group.
func (n *Node) connectionLost() {
	if n.Raft.QuiesceAfter > 0 {
		n.Post(n.unquiesce)
	}
}

func (n *Node) unquiesce(raft.Time) { n.host.Unquiesce() }

// mustStayAwake reports whether the group must not quiesce, because a browser is displaying the
// group or fault injection has cut one of its links. A cut leaves the connection open, so the group
// can detect a cut only through missed heartbeats.
func (n *Node) mustStayAwake() bool {
	for _, cuts := range []map[raft.NodeID]bool{n.Peers.Cut, n.cutFrom} {
		for _, cut := range cuts {
			if cut {
				return true
			}
		}
	}
	return n.Recorder.HasViewers()
}

// awaitAwake blocks while the group is quiescent.
// Periodic background tasks call it to save CPU, because a server may have hundreds of idle groups.
// It returns false if the node stops first.
func (n *Node) awaitAwake() bool {
	for n.Quiescent() {
		changed := n.StatusChanged()
		if !n.Quiescent() {
			break
		}
		select {
		case <-changed:
		case <-n.quit:
			return false
		case <-n.failed:
			return false
		}
	}
	return true
}
