package loop

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/watch"
)

// These limits on watches apply per group and per server.
const (
	// historyBytes is the memory budget for recent key changes. Additional groups get
	// groupHistoryBytes, because a server may have hundreds of them.
	historyBytes      = 16 << 20
	groupHistoryBytes = 4 << 20
	// MaxWatchers is the maximum number of watchers.
	MaxWatchers = 4096
)

// initChanges enables the change history of a key-value machine, and creates the feed for watchers.
func (n *Node) initChanges() {
	n.kv = n.host.KV()
	if n.kv == nil {
		return
	}
	limit := historyBytes
	if n.Additional {
		limit = groupHistoryBytes
	}
	n.kv.KeepHistory(limit)
	n.changes = watch.NewFeed(n.kv.History(), MaxWatchers)
}

// Changes returns the feed of the machine's changes, or nil if it is not a key-value machine.
func (n *Node) Changes() *watch.Feed { return n.changes }

// needsNoLeader reports whether a node expects no heartbeats, because it is the leader or its group
// is quiescent.
func needsNoLeader(st *raft.Status) bool { return st.Role == raft.Leader || st.Quiescent }

// Isolated reports whether the leader's heartbeats have stopped arriving. Status does not always
// show this: learners and removed servers do not campaign, so they keep reporting the last leader
// that they knew.
func (n *Node) Isolated() bool {
	st := n.status.Load()
	silence := n.Clock() - raft.Time(n.leaderContact.Load())
	return !needsNoLeader(st) && silence > max(raft.Second, 2*st.HeartbeatTimeout)
}
