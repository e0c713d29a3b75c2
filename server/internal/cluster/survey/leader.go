package survey

// This file decides which report to believe about the leader and the members.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// newest returns the most authoritative report, or nil if none is successful. The highest term
// alone does not decide, because a removed or isolated server can have a later term than a working
// leader.
func (c *collector) newest() (best *report) {
	var bestRank []uint64
	all, flag := c.statuses(), map[bool]uint64{true: 1}
	for i := range c.reports {
		r := &c.reports[i]
		rank := []uint64{flag[r.ID == 0 || isConfirmedLeader(&r.Metadata, all)], uint64(r.Term),
			flag[r.IsLeader()], flag[c.leaderOf(r) != 0], uint64(ownStatus(&r.Metadata).LastIndex)}
		if r.Err == nil && slices.Compare(rank, bestRank) > 0 {
			best, bestRank = r, rank
		}
	}
	return best
}

// leaderOf returns the leader that a report names, or 0 if there is better evidence: the named
// server's own report, or a lost connection to it. A learner or a removed server does not campaign,
// so it can keep naming its last leader indefinitely.
func (c *collector) leaderOf(r *report) raft.NodeID {
	if r.Leader == nil {
		return 0
	}
	unreachable, _ := r.linkTo(*r.Leader)
	if !r.IsLeader() && (c.heard(*r.Leader) || unreachable != "") {
		return 0
	}
	return *r.Leader
}

// disconnected returns the members with which a report's server has lost contact. That includes the
// group's leader if the server knows of no leader.
func (c *collector) disconnected(r *report, leader raft.NodeID) (ids []raft.NodeID) {
	for _, m := range r.Members {
		// A server still reports a restarted peer as stopped until the new connection is stable.
		restarted := leader != 0 && isStopped(m.Unreachable) && c.heard(m.ID)
		if (m.Unreachable != "" && !restarted) || (m.ID == leader && r.Leader == nil) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}
