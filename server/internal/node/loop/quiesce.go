package loop

import "github.com/raftarium/raftarium/raft"

// The core decides when a group quiesces (raft/quiesce.go). The loop only reports the conditions
// outside the core that must keep the group awake.

// Quiescent reports whether the group has stopped its heartbeats.
func (n *Node) Quiescent() bool { return n.status.Load().Quiescent }

// connectionLost wakes the group because a connection with another server has ended. It does so
// even if the group is awake, since a heartbeat that asks it to quiesce may be in the mailbox.
func (n *Node) connectionLost() {
	if n.Raft.QuiesceAfter > 0 {
		n.Post(n.unquiesce)
	}
}

func (n *Node) unquiesce(raft.Time) { n.host.Unquiesce() }

// mustStayAwake reports whether a viewer is watching the group, or one of its links is cut. An
// injected cut leaves the connection open, so only heartbeats can reveal it.
func (n *Node) mustStayAwake() bool {
	for _, cuts := range []map[raft.NodeID]bool{n.Peers.Cut, n.cutFrom} {
		for _, cut := range cuts {
			if cut {
				return true
			}
		}
	}
	return n.Recorder.Watched()
}

// awaitWork blocks a periodic background task while the group is quiescent, because a server may
// have hundreds of groups. It returns false if the node stops meanwhile.
func (n *Node) awaitWork() bool {
	for n.Quiescent() {
		changed := n.Grown()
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
