package raft

// MayRest reports whether this server has no work, and at a leader, whether no member needs
// anything. It is always false with lease reads.
//
// Deprecated: Set Config.QuiesceAfter. The servers then agree on quiescence themselves.
func (n *Node) MayRest() bool { return n.idle() && !n.cfg.LeaseReads && n.durable == n.lastWrite }

// Rested postpones the timers by the time for which the host has not stepped the node. The next
// step must follow at the end of that time. The node does not treat its leader as recently heard.
//
// Deprecated: Set Config.QuiesceAfter. The servers then agree on quiescence themselves.
func (n *Node) Rested(d Time) {
	n.electionAt += d
	n.heartbeatAt += d
	n.quorumAt += d
	n.preferAt += d
}
