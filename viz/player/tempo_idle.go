package player

// This file paces an idle cluster, so that each round of heartbeats can be followed.

import (
	"cmp"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// idleSpeed returns the speed at which a heartbeat interval takes theme.RoundTime, or a higher one
// if messages would take longer than flightTime. It returns QuietSpeed if the cluster is not idle.
func idleSpeed(s *trace.State, h *trace.Header) float64 {
	interval := cmp.Or(h.SettingsAt(s).Heartbeat, h.Heartbeat)
	if interval == 0 || len(s.Nodes) == 1 || !led(s) || busy(s) || awaitsTimeout(s, interval) {
		return QuietSpeed
	}
	return max(float64(interval)/float64(theme.RoundTime), flightSpeed(s, anyClass), slowestVote)
}

// awaitsTimeout reports whether a client is waiting for a response, a leader cannot reach a quorum,
// or a server with an election timer receives no heartbeats.
func awaitsTimeout(s *trace.State, interval raft.Time) bool {
	for i := range s.Requests {
		// A request to a crashed server stays open after its client has given up.
		if r := &s.Requests[i]; r.Outcome == 0 && s.At-r.At < raft.Second {
			return true
		}
	}

	for i := range s.Nodes {
		n := &s.Nodes[i]
		if facts.Leads(n) && !facts.Reach(s, facts.ConfigFor(s, n), n.ID).Enough() {
			return true
		}

		hasElectionTimer := facts.Running(n) && n.Role != raft.Leader && n.Deadline > 0
		if !hasElectionTimer {
			continue
		}
		if facts.Campaigns(n) || !facts.Delivers(s, n.Leader, n.ID) ||
			s.At-n.DeadlineFrom > 2*interval {
			return true
		}
	}
	return false
}

func anyClass(trace.Class) bool { return true }
