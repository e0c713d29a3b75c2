package assessment

// This file lists the conditions of a live cluster. condition_link.go finds those of the links.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

// Condition is something that has been observed about the servers or the links of a live cluster,
// with its evidence. A fault that was injected is not a condition, because its cause is known.
type Condition struct {
	Kind           condition.Kind
	Servers, Peers List
	// For is how long the condition has lasted, so it began at about Assessment.Now minus For. It
	// is 0 if that is not known.
	For raft.Time

	Took, Window raft.Time
	Count, Bytes int64
	Why          string // see observation.Link
	Uneven       bool
}

// OfLinks reports whether the condition is about the links between Peers and Servers, and not about
// Servers themselves.
func (c *Condition) OfLinks() bool { return c.Kind.Info().OfLinks }

// Concerns reports whether the condition is about a server or one of its links.
func (c *Condition) Concerns(id raft.NodeID) bool {
	return c.Servers.Has(id) || (c.OfLinks() && c.Peers.Has(id))
}

// ConditionOf returns the worst condition of a server itself, or nil.
func (a *Assessment) ConditionOf(s *Server) *Condition {
	for i := range a.Conditions {
		if c := &a.Conditions[i]; !c.OfLinks() && c.Servers.Has(s.ID) {
			return c
		}
	}
	return nil
}

// isUnreliable reports whether a server itself has a condition that counts against the tolerance.
func (a *Assessment) isUnreliable(s *Server) bool {
	return slices.ContainsFunc(a.Conditions, func(c Condition) bool {
		return c.Kind.Info().Unreliable && !c.OfLinks() && c.Servers.Has(s.ID)
	})
}

// Affected reports whether a server or one of its links has a condition.
func (a *Assessment) Affected(s *Server) bool {
	for i := range a.Conditions {
		if a.Conditions[i].Concerns(s.ID) {
			return true
		}
	}
	return false
}

// HasKnownFault reports whether a link has been cut on purpose, or a supervisor has reported that a
// member is down or paused. Such a fault takes precedence over the conditions.
func (a *Assessment) HasKnownFault() bool {
	return a.cutOnPurpose || a.Find(func(s *Server) bool {
		return s.Member() && s.Obstacle == NotRunning && !a.hasShutDown(s)
	}) != nil
}

// assessConditions lists the conditions, the worst first.
func (m *Assessor) assessConditions(in *Input) {
	a := &m.result
	lacksEvidence := (a.Source.Polled || a.Source.InfersProgress) && !a.Source.Infers
	if !a.Source.RealTime || lacksEvidence || a.Source.Disconnected {
		return
	}
	if a.Source.Observes || a.Source.Infers {
		m.findFailedLinks()
		m.findSlowLinks()
	}
	for i := range a.Servers {
		if s := &a.Servers[i]; s.Member() {
			a.findShutdown(s)
			a.findRestarts(s, in)
			a.findStalls(s, in)
			a.findDiskTrouble(s)
			a.findLag(s, in)
		}
	}

	// These come last, because they do not explain a lag.
	a.findDeletedLogs()
	for i := range a.Servers {
		a.addProblems(&a.Servers[i], in)
	}
	slices.SortStableFunc(a.Conditions, func(c, other Condition) int {
		return a.rank(&c) - a.rank(&other)
	})
}

// addProblems adds the conditions that a member reports about itself. Servers with the same problem
// share one condition.
func (a *Assessment) addProblems(s *Server, in *Input) {
	if s.Observed == nil || !s.Member() {
		return
	}

	for _, p := range s.Observed.Problems {
		if p.Kind == condition.OutOfSync && a.interfered(in, s, p.For) {
			continue
		}
		if p.Kind == condition.NotResponding && s.pollFailure() == "" {
			continue
		}

		i := slices.IndexFunc(a.Conditions, func(c Condition) bool {
			return c.Kind == p.Kind && c.Why == p.Why
		})
		if i < 0 {
			a.addCondition(s, Condition{Kind: p.Kind, Why: p.Why, For: p.For, Count: p.Percent,
				Window: p.Window, Took: p.Took})
			continue
		}

		same := &a.Conditions[i]
		same.Servers.Insert(s.ID)
		same.For, same.Count = min(same.For, p.For), min(same.Count, p.Percent)
		same.Took = min(same.Took, p.Took)
	}
}

// findDeletedLogs adds one condition for all members whose log files were deleted.
func (a *Assessment) findDeletedLogs() {
	servers := a.Select(func(s *Server) bool { return s.Member() && s.Disk.LogDeleted })
	if servers.Len > 0 {
		a.Conditions = append(a.Conditions, Condition{Kind: condition.LogDeleted, Servers: servers})
	}
}

// DeletedLogs returns the condition of the kind LogDeleted, or nil.
func (a *Assessment) DeletedLogs() *Condition {
	if len(a.Conditions) == 0 || a.Conditions[0].Kind != condition.LogDeleted {
		return nil
	}
	return &a.Conditions[0]
}

// addCondition adds a condition of one server.
func (a *Assessment) addCondition(s *Server, c Condition) {
	c.Servers.Add(s.ID)
	a.Conditions = append(a.Conditions, c)
}

// rank returns a lower number for a condition that is a greater threat to writes.
func (a *Assessment) rank(c *Condition) int {
	// Deleted log files call for a backup, whichever server has lost them.
	if a.OnlyOfLearners(c) && c.Kind != condition.LogDeleted {
		return int(condition.End + c.Kind)
	}
	return int(c.Kind)
}

// OnlyOfLearners reports whether a condition affects no voter, and no link between voters.
func (a *Assessment) OnlyOfLearners(c *Condition) bool {
	areLearners := func(list *List) bool {
		mayVote := func(s *Server) bool { return list.Has(s.ID) && s.Suffrage != Learner }
		return a.Find(mayVote) == nil
	}
	return areLearners(&c.Servers) || (c.OfLinks() && areLearners(&c.Peers))
}

func (a *Assessment) findShutdown(s *Server) {
	if !a.hasShutDown(s) {
		return
	}
	c := Condition{Kind: condition.ShutDown}
	for i := range a.Servers {
		if l := a.Servers[i].linkTo(s); l != nil {
			c.For = max(c.For, l.DownFor)
		}
	}
	a.addCondition(s, c)
}

// findRestarts uses the peer that has seen the most restarts of a server, or the count of an
// observer that polls.
func (a *Assessment) findRestarts(s *Server, in *Input) {
	c := Condition{Kind: condition.Restarting}
	if r := s.Observed; r != nil {
		c.Count, c.Window, c.For = r.Restarts, r.RestartsWithin, r.RestartsWithin
	}
	for i := range a.Servers {
		peer := &a.Servers[i]
		if l := peer.Observed.Link(s.ID); l != nil && l.Restarts > c.Count {
			c.Count, c.Window, c.For = l.Restarts, l.RestartsWithin, l.RestartsWithin
			c.Peers = List{}
			c.Peers.Add(peer.ID)
		}
	}
	if c.Count == 0 || a.interfered(in, s, c.Window) {
		return
	}
	if c.Count == 1 {
		c.Kind = condition.Restarted
	}
	a.addCondition(s, c)
}

func (a *Assessment) findStalls(s *Server, in *Input) {
	if !s.stalls() {
		return
	}
	if stalls := &s.Observed.Stalls; !a.interfered(in, s, stalls.Window) {
		a.addCondition(s, Condition{Kind: condition.DidNotRun, For: stalls.For, Count: stalls.Count,
			Took: stalls.Total, Window: stalls.Window})
	}
}

// stalls reports whether a server has observed that its process did not run recently.
func (s *Server) stalls() bool { return s.Observed != nil && s.Observed.Stalls.Count > 0 }

// noReport stands for the report of a server that sends none. It is never written.
var noReport observation.Report

func (a *Assessment) findDiskTrouble(s *Server) {
	switch r := cmp.Or(s.Observed, &noReport); {
	case r.StuckFor > 0:
		a.addCondition(s, Condition{Kind: condition.DiskStuck, For: r.StuckFor})
	case s.Runs() && s.Disk.Fault == fullDisk: // older servers report this too
		a.addCondition(s, Condition{Kind: condition.DiskFull, For: r.FullFor})
	case r.Fsync.Took > 0:
		a.addCondition(s, Condition{Kind: condition.DiskSlow, For: r.Fsync.For, Took: r.Fsync.Took,
			Uneven: r.Fsync.FastPercent >= observation.UnevenPercent})
	case r.Write.Took > 0:
		a.addCondition(s, Condition{Kind: condition.DiskWritesSlow, For: r.Write.For,
			Took: r.Write.Took, Uneven: r.Write.FastPercent >= observation.UnevenPercent})
	}
}

// findLag adds CatchingUp or Behind for a server that lacks committed entries. It must run last,
// because Behind is left out if another condition explains the lag.
func (a *Assessment) findLag(s *Server, in *Input) {
	if !a.lags(s) || !a.Leader.Connects(s) || !a.Linked(a.Leader, s) {
		return
	}
	c := Condition{Kind: condition.Behind, For: a.Leader.linkTo(s).BehindFor,
		Bytes: a.snapshotBytes(s)}
	c.Peers.Add(a.Leader.ID)
	switch lag, _ := a.Lag(s); {
	case a.interfered(in, s, c.For):
	case c.Bytes > 0:
		c.Kind = condition.CatchingUp
		a.addCondition(s, c)
	case lag > 0 && s.Runs() && !a.Affected(s):
		a.addCondition(s, c)
	}
}

// interfered reports whether someone has stopped a server or changed its links on purpose in the
// given period before now, plus a margin. What the servers have observed in that period is then a
// result of the injected fault.
func (a *Assessment) interfered(in *Input, s *Server, within raft.Time) bool {
	const margin = 2 * raft.Second // reports round their durations, and take time to arrive
	if in.History == nil {
		return false
	}
	e := in.History.server(s.ID).occurrences[Interference].before(in.Ordinal)
	return e != &noOccurrence && e.At >= a.Now-within-margin
}
