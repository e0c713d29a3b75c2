package loop

// This file detects that the server's log files were deleted, and informs the core. The server
// keeps running, because it may have the only copy of the data; see raft/deleted_log.go.

import (
	"time"

	"github.com/raftarium/raftarium/raft"
)

// deletionInterval is the minimum time between two polls for deleted log files.
const deletionInterval = 500 * time.Millisecond

// LogDeleted reports whether the log of any group of this server was deleted while it was running.
// That affects all its groups, because the server can then restart only with an empty directory.
func (n *Node) LogDeleted() bool { return n.space.monitor.logDeleted.Load() }

// checkDeletion records a deletion of this group's log. It runs after each fsync, so that a write
// to a deleted file never counts as durable. It may be called from any goroutine.
func (n *Node) checkDeletion() {
	s := &n.space
	if s.watch == nil || !s.watch.Deleted() {
		return
	}

	s.monitor.logDeleted.Store(true)
	if !s.loggedDeletion.Swap(true) {
		n.reporter.log.Error("the log files were deleted, so this server loses its data when it "+
			"stops; run 'raftarium backup FILE' now, before you stop or restart any server",
			"dir", n.Dir)
	}
}

// pollDeletion checks the logs of all groups, because an idle group has no fsyncs. After a
// deletion, it wakes each node loop once, because a quiescent group would not inform its leader.
func (m *diskMonitor) pollDeletion(nodes []*Node) {
	if time.Since(m.checkedDeletion) < deletionInterval {
		return
	}
	m.checkedDeletion = time.Now()

	for _, n := range nodes {
		n.checkDeletion()
	}
	for _, n := range nodes {
		if n.LogDeleted() && !n.space.passedDeletion.Load() {
			n.Post(func(raft.Time) {}) // the next step calls passDeletion
		}
	}
}

// passDeletion informs the core of a deletion, once. It runs on the node loop.
func (n *Node) passDeletion() {
	if n.LogDeleted() && !n.space.passedDeletion.Swap(true) {
		n.host.LogDeleted()
	}
}
