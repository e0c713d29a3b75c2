package assessment

// This file finds the faults that are the reason for an outage. They must suffice: the outage would
// continue if all other faults were repaired. And each must be needed: without it, the others would
// not suffice.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
)

// maxPruned is the size of the largest cluster in which Blame tests each server by itself. In a
// larger one, it may list a stopped server that makes no difference.
const maxPruned = 15

// Stalled reports whether the faults leave no server the majority that it needs to be elected or to
// commit.
func (a *Assessment) Stalled() bool {
	if a.Service == Available || a.Source.Partial || len(a.Config.Voters) == 0 ||
		a.Guarantees.Rule == "no-majority" {
		return false
	}
	if a.stalled == Unknown {
		a.stalled = No
		if a.allFaults(nil).stop(nil) {
			a.stalled = Yes
		}
	}
	return a.stalled == Yes
}

// Blame returns the faults that stall the cluster. If it is not stalled, Blame returns those that
// keep a leader, which may be nil, from a majority. It returns none if faults are not the reason.
func (a *Assessment) Blame(leader *Server) []Fault {
	if a.Stalled() {
		return a.allFaults(nil).prune(nil)
	}
	if leader.Leads() && !a.Source.Partial {
		if all := a.allFaults(leader); all.stop(leader) {
			return all.prune(leader)
		}
	} else if a.Forecast == Blocked {
		// Some server reaches a majority, but votes that are in doubt count only if every member
		// votes.
		all := a.allFaults(nil)
		for _, s := range a.filter(func(s *Server) bool { return !s.Member() || !s.MayRun() }) {
			all.servers[s.position] = s.Member()
			all.healAround(s)
		}
		return all.faults(all.linkGroups())
	}
	return nil
}

// CutsAlsoStall reports whether cuts alone would still stall the cluster if every server were
// running, except those that are gone for good. It is false if some member would then reach a
// majority, even one whose log is too old to win.
func (a *Assessment) CutsAlsoStall() bool {
	if !a.Stalled() || !a.Partitioned() {
		return false
	}
	f := a.allFaults(nil)
	f.countsOnly = true
	for i := range a.Servers {
		f.servers[i] = a.Servers[i].Liveness == Gone
	}
	stalled := f.stop(nil)
	f.links = nil
	return stalled && !f.stop(nil)
}

// allFaults returns the faults that can affect leader. If leader is nil, it returns those that can
// affect an election.
func (a *Assessment) allFaults(leader *Server) *faultSet {
	f := &faultSet{a: a, center: a.Leader, servers: make([]bool, len(a.Servers)),
		links: slices.Clone(a.blocked)}
	for i := range a.Servers {
		// A full disk takes no entries, but may have space reserved for a vote.
		s := &a.Servers[i]
		blocked := s.Disk.Stuck() || (leader != nil && s.Disk.Blocks())
		f.servers[i] = !s.MayRun() || (s.Current && blocked)
		f.heal(s, s)
	}
	if leader == nil {
		return f
	}
	f.center = leader
	for i := range f.links {
		from, to := i/len(a.Servers), i%len(a.Servers)
		f.links[i] = f.links[i] && (from == leader.position || to == leader.position)
	}
	return f
}

// stop reports whether the faults of the set alone keep leader from a majority. If leader is nil,
// it reports whether they do that to every server that leads or can campaign.
func (f *faultSet) stop(leader *Server) bool {
	if leader != nil {
		return !f.leaveMajority(leader)
	}
	return f.a.Find(func(s *Server) bool {
		return f.a.contends(s) && (s.MayRun() || !f.servers[s.position]) && f.leaveMajority(s)
	}) == nil
}

// contends reports whether a server could lead if it had a majority.
func (a *Assessment) contends(s *Server) bool {
	switch {
	case s.Counts(s.ID) || s.Role == raft.Leader:
		return true
	case s.Suffrage == Learner && s.Majority != Yes && a.Leader != nil && a.Changing():
		return true // healing its links could let the change make it a voter
	}
	return s.ConfigIndex > s.Commit && s.Obstacle != NotAVoter // its removal is not committed
}

// leaveMajority reports whether a server would have a majority under the faults of the set.
//
// It normally ignores the logs, so that a reader can check a reason by counting servers. It
// compares them for a server whose log is known to be the obstacle. It also does for a removed
// server, which may still count the old voters because it lacks the entry that removed it.
func (f *faultSet) leaveMajority(s *Server) bool {
	a := f.a
	isLogBehind := s.Obstacle == LogBehind && !f.countsOnly
	comparesLogs := a.Guarantees.Hold() && !a.Crowned(s) && (isLogBehind || !s.Member())
	return facts.Count(s.Config, func(id raft.NodeID) bool {
		voter := a.Server(id)
		if voter == nil {
			return true
		}
		if f.servers[voter.position] || f.between(s, voter) != 0 {
			return false
		}
		refusesVote := comparesLogs && voter.Current && voter.Ahead(s)
		return !refusesVote
	}).Enough()
}

// prune removes the faults without which stop(leader) is still true, and returns the rest. If
// either a cut or a stopped server would do, it keeps the cut, unless stopped servers suffice by
// themselves. A server that is down is never described as cut off.
func (f *faultSet) prune(leader *Server) []Fault {
	a := f.a
	try := func(repair func(*faultSet)) bool {
		rest := f.clone()
		repair(&rest)
		stops := rest.stop(leader)
		if stops {
			*f = rest
		}
		return stops
	}

	for _, s := range a.filter(func(s *Server) bool {
		if leader == nil {
			return s.Suffrage != Voter
		}
		return s != leader && !leader.Counts(s.ID)
	}) {
		try(func(rest *faultSet) { rest.servers[s.position] = false; rest.healAround(s) })
	}

	// If the stopped voters alone prevent a majority, blame all of them, because any subset would
	// be arbitrary. That does not hold if there are several lists of voters.
	if try(func(rest *faultSet) { rest.links = nil }) && !a.Config.Joint() && !a.VotersDisputed {
		return f.faults(nil)
	}

	for _, s := range a.filter((*Server).IsDown) {
		try(func(rest *faultSet) { rest.healAround(s) }) // healing would not bring it back
	}

	try(func(rest *faultSet) { clear(rest.servers) })
	for i := range a.Servers {
		if f.servers[i] && len(a.Servers) <= maxPruned {
			try(func(rest *faultSet) { rest.servers[i] = false })
		}
	}

	for i := range a.Servers {
		if s := &a.Servers[i]; f.servers[i] && !s.MayRun() {
			f.healAround(s) // the links of a stopped server make no difference
		}
	}

	groups := f.linkGroups()
	for i := len(groups) - 1; i >= 0; i-- {
		if try(func(rest *faultSet) { rest.healGroup(&groups[i]) }) {
			groups = slices.Delete(groups, i, i+1)
		}
	}
	return f.faults(groups)
}
