package loop

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/watch"
)

// The limits of watching, for each group on each server.
const (
	// historyBytes is how much of the most recent changes is kept in memory. Additional groups keep
	// less, because a server may have hundreds of them.
	historyBytes      = 16 << 20
	groupHistoryBytes = 4 << 20
	// MaxWatchers is the maximum number of watchers.
	MaxWatchers = 4096
)

// keepChanges makes a key-value machine retain its changes, and creates their feed.
func (n *Node) keepChanges() {
	if n.kv = n.host.KV(); n.kv == nil {
		return
	}
	limit := historyBytes
	if n.Further {
		limit = groupHistoryBytes
	}
	n.kv.KeepHistory(limit)
	n.changes = watch.NewFeed(n.kv.History(), MaxWatchers)
}

// Changes returns the feed of the machine's changes, or nil if it is not a key-value machine.
func (n *Node) Changes() *watch.Feed { return n.changes }

// needsNoLeader reports whether a server in that state expects no heartbeats.
func needsNoLeader(st *raft.Status) bool { return st.Role == raft.Leader || st.Quiescent }

// Isolated reports whether the leader's heartbeats have stopped arriving. The status does not
// always show that: a learner never campaigns, and neither may a server that was removed, so both
// continue to name the last leader that they knew.
func (n *Node) Isolated() bool {
	st := n.status.Load()
	silence := n.Clock() - raft.Time(n.leaderContact.Load())
	return !needsNoLeader(st) && silence > max(raft.Second, 2*st.HeartbeatTimeout)
}
