package assessment

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A live cluster can have faults for which no rule exists. This file therefore calls it healthy
// only on evidence, and finds outages from their symptom instead of their cause.

// Health is the overall state of a live cluster.
type Health uint8

// The values of Health.
const (
	HealthUnknown Health = iota
	Healthy
	Unhealthy
)

// String returns the name of the state in the web UI's API.
func (h Health) String() string {
	switch h {
	case Healthy:
		return "healthy"
	case Unhealthy:
		return "problem"
	}
	return "unknown"
}

// Health returns the overall state of a live cluster.
func (a *Assessment) Health() Health {
	if a.Source.Disconnected {
		return HealthUnknown
	}
	if len(a.Conditions) > 0 || a.Service.Out() || a.hasTroubledMember() || a.Partitioned() {
		return Unhealthy
	}

	// A polled server may be merely out of the observer's reach. Raftarium's servers relay each
	// other's events, so there the cause is a fault.
	hasSilentMember := a.Find(func(s *Server) bool {
		isSilent := s.MissesPolls || s.Obscurity == Silent || s.Obscurity == Unreported
		if s.Obscurity == NotVisible {
			isSilent = a.Source.Observes
		}
		return s.Member() && isSilent
	}) != nil
	if hasSilentMember || !a.IsAvailable() {
		return HealthUnknown
	}
	return Healthy
}

// IsAvailable reports whether the cluster can commit. For a live cluster, it also requires reports
// that a majority follows the leader.
func (a *Assessment) IsAvailable() bool {
	return a.Service == Available && (!a.Source.RealTime || a.isFollowed())
}

func (a *Assessment) isFollowed() bool {
	if a.Find(func(s *Server) bool { return s.Suffrage == SuffrageUnknown }) == nil {
		return a.Following().Enough()
	}

	// Some products do not say which members vote, but a majority of all members must follow then.
	everyone := raft.Configuration{Voters: a.everyone}
	return a.Count(everyone, a.followsLeader).Enough()
}

// Following counts the voters that are reported to follow the leader, including the leader.
func (a *Assessment) Following() Tally { return a.Count(a.Voters(), a.followsLeader) }

func (a *Assessment) followsLeader(s *Server) bool {
	l := a.Leader
	switch {
	case l == nil || s.Liveness == Paused:
		return false
	case a.Source.Observes && l.Obscurity == NotVisible: // only its own report shows that it works
		return false
	case s.Obscurity == NotVisible:
		return s == l || s.Report == ReportedActive || s.Report == ReportedBehind
	}
	return s.Runs() && !s.MissesPolls && s.Follows == l.ID && s.Term == l.Term
}

// assessProgress sets NoCommitFor, if the leader or a majority reports that it is blocked. The
// report of any other set of servers could come from a minority that is cut off.
func (a *Assessment) assessProgress(state *trace.State) {
	if !a.Source.Observes {
		return
	}

	blockedFor := func(s *Server) raft.Time {
		commit := state.Nodes[s.position].Commit
		if s.Observed == nil || raft.Index(s.Observed.NoCommit.Commit) != commit {
			return 0
		}
		return s.Observed.NoCommit.For
	}

	for i := range a.Servers {
		length := blockedFor(&a.Servers[i])
		isBlocked := func(s *Server) bool { return blockedFor(s) >= length }
		if length > a.NoCommitFor && a.Count(a.Voters(), isBlocked).Enough() {
			a.NoCommitFor = length
		}
	}

	if l := a.Leader; l.Runs() && blockedFor(l) > 0 && l.Observed.NoCommit.AsLeader {
		hasNoLaterTerm := func(s *Server) bool { return s.Current && s.Term <= l.Term }
		if a.Count(a.Voters(), hasNoLaterTerm).Enough() {
			a.NoCommitFor = max(a.NoCommitFor, blockedFor(l))
		}
	}

	if a.NoCommitFor > 0 && !a.Service.Out() {
		a.Service = NoProgress
	}
}
