package raft

// Suppose that one server of three is down and a second one loses power during a write. The leader
// steps down because it has no quorum. The second server comes back doubtful, and its vote would
// count only if all three voted, so the cluster would stay down although nothing is missing.
//
// With Config.Reelect that vote counts for one candidate: the former leader. A doubtful server has
// kept its term, so the entries that it may have lost are from the term T with which it started, or
// from earlier ones. If the candidate led a term that is at least T, and its log still ends where
// it did when it stepped down, then that log is at least as up to date as any log that the voter
// can have had. The voter would have granted the same vote if it had lost nothing.

// grantReason returns the RequestVoteReply.Why of a granted vote. It is WhyDoubtful if this server
// has lost neither its term and vote nor any entry of a later term than the candidate's last one.
func (n *Node) grantReason(r *RequestVote) Reason {
	if n.cfg.Reelect && n.doubtful && !n.forgot && r.LastTerm >= n.startTerm {
		return WhyDoubtful
	}
	return WhyNone
}

// recordLastLed remembers the end of the log of a leader that is about to step down. The mark is
// not saved: a leader sends entries before it has synced them, so after a restart it may lack some.
func (n *Node) recordLastLed() {
	if last := n.log.last(); n.cfg.Reelect && last.Term == n.term {
		n.lastLed = last
	}
}

// restricted reports whether a vote counts only in an election that every member grants.
func (n *Node) restricted(r *RequestVoteReply) bool {
	formerLeader := n.lastLed.Index != 0 && n.lastLed == n.log.last()
	return r.Doubtful && !(formerLeader && r.Why == WhyDoubtful)
}
