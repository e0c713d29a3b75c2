package survey

// This file reads what the servers have observed about themselves; see package observation.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft"
)

// maxPending is the age of the leader's oldest pending write at which the cluster cannot commit.
const maxPending = 10 * raft.Second

func millis(t raft.Time) int64 { return int64((t + raft.Millisecond/2) / raft.Millisecond) }

// readLatency reads a server's election timeout from its metrics, and records any slow disk,
// stall or slow link that it reports. label selects the server within the combined metrics of
// 'raftarium run'; otherwise it is empty.
func (s *Survey) readLatency(r *Server, metrics, label string) {
	if metrics == "" { // only Inspect collects details
		return
	}
	timeout := durationIn(metrics, "raftarium_election_timeout_seconds", label)
	r.ElectionTimeoutMillis = millis(timeout)

	report := r.observed
	if report == nil {
		return
	}

	if disk := report.KnownSlowDisk; disk.Took > 0 {
		what := "fsync"
		if disk.OutsideFsync {
			what = "write plus fsync"
		}
		s.Slow = append(s.Slow, fmt.Sprintf("%s on %v takes %d ms", what, r.ID, millis(disk.Took)))
		r.slowDisk = true
	}
	if total := report.Stalls.Total; total > 0 {
		s.Slow = append(s.Slow, fmt.Sprintf("the process of %v recently did not run for %d ms",
			r.ID, millis(total)))
		s.stalled = append(s.stalled, r.ID)
	}
	for _, peer := range s.ids {
		if l := report.Link(peer); l != nil && l.RoundTrip.Took > 0 {
			s.slowLinks = append(s.slowLinks, slowLink{r.ID, peer, millis(l.RoundTrip.Took)})
		}
	}
}

// pendingFor returns how long a server's oldest pending write has waited without any commit. It
// returns 0 if the server does not report that, or has committed something since its report.
func (r *Server) pendingFor() raft.Time {
	if r.observed == nil || raft.Index(r.observed.NoCommit.Commit) != r.CommitIndex {
		return 0
	}
	return r.observed.NoCommit.PendingFor
}

// explainPending returns the reason for the verdict "cannot commit" while writes are pending at a
// leader: how long they have waited, and any known cause.
func (s *Survey) explainPending(leader *Server) string {
	why := fmt.Sprintf("writes have been pending at the leader for %d s, and it has committed "+
		"nothing in that time", leader.pendingFor()/raft.Second)

	unconfirmed := s.names(func(r *Server) bool {
		return r.Member != "learner" && r.Unconfirmed != nil && *r.Unconfirmed > 0
	})
	if unconfirmed != "" {
		why += "; these voters have not acknowledged the pending writes: " + unconfirmed
	}

	stuck := s.names(func(r *Server) bool { return r.observed != nil && r.observed.StuckFor > 0 })
	if stuck == "" {
		return why + "; check the servers' logs"
	}
	return why + "; a write to disk has not finished on " + stuck + ", so check those disks"
}

// refusal returns why a server cannot accept some connections, or "".
func (r *Server) refusal() string {
	for i := 0; r.observed != nil && i < len(r.observed.Problems); i++ {
		if p := &r.observed.Problems[i]; p.Kind == condition.Refusing {
			return "it cannot accept some connections: " + p.Why
		}
	}
	return ""
}

// slowLink is a server's report of slow round trips.
type slowLink struct {
	from, to raft.NodeID
	millis   int64
}

// addSlowLinks adds the slow round trips to Slow, except those that a stalled process explains. If
// both ends report a link, it uses the report of the leader, or else of the lower ID.
func (s *Survey) addSlowLinks() {
	for _, l := range s.slowLinks {
		repeated := l.from != s.Leader && (l.to == s.Leader || l.to < l.from) &&
			slices.ContainsFunc(s.slowLinks, func(other slowLink) bool {
				return other.from == l.to && other.to == l.from
			})
		if !repeated && !slices.Contains(s.stalled, l.from) && !slices.Contains(s.stalled, l.to) {
			s.Slow = append(s.Slow, fmt.Sprintf("a round trip from %v to %v takes %d ms", l.from,
				l.to, l.millis))
		}
	}
}

// HasStalls reports whether Slow names a process that did not run.
func (s *Survey) HasStalls() bool { return len(s.stalled) > 0 }

// SlowLeaderAdvice returns what an operator should know if the leader has a slow disk and another
// voter does not. Otherwise it returns "".
func (s *Survey) SlowLeaderAdvice() string {
	slowLeader, fastVoter := false, false
	for i := range s.Servers {
		r := &s.Servers[i]
		slowLeader = slowLeader || (r.slowDisk && r.ID == s.Leader)
		fastVoter = fastVoter || (!r.slowDisk && r.Role != "" && r.Member == "voter")
	}
	if !slowLeader || !fastVoter {
		return ""
	}
	return fmt.Sprintf("Every write waits for the disk of the leader %v. If a majority without %v "+
		"is much faster, %v transfers leadership after a few seconds of writes. To do that now, "+
		"run 'raftarium transfer'.", s.Leader, s.Leader, s.Leader)
}
