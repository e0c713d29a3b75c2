package assessment

import "github.com/raftarium/raftarium/raft"

// Side describes a group of servers that a partition separates from the others.
type Side struct {
	// Config is the configuration that defines the side's quorum. It comes from the server that
	// determines Majority, or else from the side's leader or candidate, so that both show the same
	// number of voters. It differs from the cluster's if that server has missed a change.
	Config raft.Configuration
	// IsOutdated is set if Config is older than the cluster's.
	IsOutdated bool
	// Running counts the voters on the side that are running, or may be.
	Running Tally
	// Majority says whether one of its servers reaches a majority. A side can be a chain in which
	// none does.
	Majority Answer
	// Leader is its leader if that can commit, and otherwise nil.
	Leader *Server
	// StrandedLeader is set if one of its servers leads without reaching a majority. With one-way
	// cuts, another server of the side can still reach one.
	StrandedLeader bool
	// CommitsLate is set if a leader on this side may still commit; see Server.CommitsLate.
	CommitsLate bool
}

// prospect says how close a server is to committing an entry. Greater values are closer.
type prospect uint8

const (
	hopeless  prospect = iota // it has no majority
	undecided                 // it may have a majority, or has one that would not elect it
	electable
	committing
)

// prospectOf returns the prospect of a server that may be running.
func (a *Assessment) prospectOf(s *Server) prospect {
	switch {
	case s.Leads() && a.serviceOf(s) == Available:
		return committing
	case s.Obstacle == NoObstacle:
		return electable
	case s.Majority == No:
		return hopeless
	case s.OtherVoters && !s.Leads() && !a.MayWin(s):
		// Its majority is one of an outdated configuration, under which it cannot be elected.
		return hopeless
	}
	return undecided
}

// Side assesses the side that consists of the given servers, which are sorted. The server with the
// best prospect decides. Among equals, a leader or a candidate decides, because its card shows a
// count too, and the two counts must agree.
func (a *Assessment) Side(ids []raft.NodeID) Side {
	side := Side{Config: a.Voters(), Majority: No}
	best := hopeless
	for _, id := range ids {
		s := a.Server(id)
		if s == nil || !s.MayRun() {
			continue
		}
		side.StrandedLeader = side.StrandedLeader || (s.Leads() && s.Majority == No)
		side.CommitsLate = side.CommitsLate || s.CommitsLate

		showsCount, own := (s.Leads() || s.Campaigns()) && len(s.Config.Voters) > 0, a.prospectOf(s)
		if own < best || (own == best && !showsCount) {
			continue
		}

		best, side.Config = own, a.Voters()
		usesOwnConfig := showsCount || own >= electable
		if usesOwnConfig {
			side.Config = s.Config
		}
		side.IsOutdated = usesOwnConfig && s.OtherVoters && s.ConfigIndex < a.ConfigIndex
		if own == committing {
			side.Leader = s
		}
	}

	side.Majority = [...]Answer{hopeless: No, undecided: Unknown, electable: Yes,
		committing: Yes}[best]
	side.Running = a.Count(side.Config, func(s *Server) bool {
		return Has(ids, s.ID) && s.MayRun()
	})
	return side
}
