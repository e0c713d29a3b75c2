package raft

// MayRest reports whether this server has no pending work. On a leader, every member must also be
// healthy and up to date. It always returns false if lease reads are enabled.
//
// Deprecated: Set Config.QuiesceAfter. The servers then agree on quiescence themselves.
func (n *Node) MayRest() bool { return n.idle() && !n.cfg.LeaseReads && n.durable == n.lastWrite }

// Rested postpones the node's timers by d, the time for which the host has not called Step. The
// host must call Step immediately afterwards. Rested does not count as contact with the leader.
//
// Deprecated: Set Config.QuiesceAfter. The servers then agree on quiescence themselves.
func (n *Node) Rested(d Time) {
	n.electionAt += d
	n.heartbeatAt += d
	n.quorumAt += d
	n.preferAt += d
}
