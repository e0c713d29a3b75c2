package raft

// Re-election of the former leader (Config.Reelect). Suppose that one of three servers is down and
// a second one loses power during a write. The leader steps down because it has no quorum. The
// second server restarts as doubtful, meaning that it may have lost entries (doubt.go), so its vote
// counts only in a unanimous election. The cluster would stay unavailable although no data is
// missing.
//
// With Config.Reelect, that vote does count for one candidate: the former leader. A doubtful server
// still has its term, so any entries that it lost are from the term T with which it restarted, or
// from earlier terms. If the candidate was leader in a term of at least T, and its log has not
// changed since it stepped down, then its log is at least as up to date as any log that the voter
// can have had. The voter would therefore have granted the same vote if it had lost nothing.

// grantReason returns the value of RequestVoteReply.Why for a granted vote. WhyDoubtful lets a
// former leader count the vote of a server that may have lost entries. It is returned only if the
// server still has its term and vote, and none of the lost entries can have a later term than the
// candidate's last entry.
func (n *Node) grantReason(r *RequestVote) Reason {
	if n.cfg.Reelect && n.doubtful && !n.forgot && r.LastTerm >= n.startTerm {
		return WhyDoubtful
	}
	return WhyNone
}

// recordLastLed records the end of the log when a leader steps down, which later identifies this
// server as the former leader. The value must not survive a restart, so it is not persisted: a
// leader sends entries before its own fsync, and after a restart its log may lack entries that
// followers have.
func (n *Node) recordLastLed() {
	if last := n.log.last(); n.cfg.Reelect && last.Term == n.term {
		n.lastLed = last
	}
}

// needsUnanimity reports whether a vote counts only if every member votes for this candidate. That
// is the case if the voter may have lost entries, unless this candidate is the former leader.
func (n *Node) needsUnanimity(r *RequestVoteReply) bool {
	formerLeader := n.lastLed.Index != 0 && n.lastLed == n.log.last()
	return r.Doubtful && !(formerLeader && r.Why == WhyDoubtful)
}
