package loop

// This file reports that the server's log files were deleted. Raft is not told: a server that
// stopped or stepped down could take the only copy of the data with it.

import "time"

// deletionInterval is the minimum time between two checks for deleted log files.
const deletionInterval = 500 * time.Millisecond

// LogDeleted reports whether the log of any group of this server was deleted while it was running.
func (n *Node) LogDeleted() bool { return n.space.monitor.logDeleted.Load() }

// checkDeletion logs each group whose log has been deleted since the last call. It does not involve
// the node loops, so it also covers quiescent groups.
func (m *diskMonitor) checkDeletion(nodes []*Node) {
	if time.Since(m.checkedDeletion) < deletionInterval {
		return
	}
	m.checkedDeletion = time.Now()

	for _, n := range nodes {
		s := &n.space
		if s.watch == nil || s.loggedDeletion || !s.watch.Deleted() {
			continue
		}
		s.loggedDeletion = true
		n.reporter.log.Error("the log files were deleted, so this server loses its data when it "+
			"stops; run 'raftarium backup FILE' now, before you stop or restart any server",
			"dir", n.Dir)
		m.logDeleted.Store(true)
	}
}
