package assessment

import (
	"math/bits"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// maxEnumerated is the number of running voters up to which every set of failures is tried.
const maxEnumerated = 10

// Tolerance says how many more failures the cluster can survive.
type Tolerance struct {
	// Unknown is set if the answer depends on voters whose liveness is not known or whose log was
	// deleted, or if the servers disagree about the voters. It is also set if a live cluster may
	// survive a failure, but there is too little evidence to promise that. The other fields are
	// zero then.
	Unknown bool
	// More is how many of the running voters may fail, whichever they are, so that one of the rest
	// still reaches a majority that can save entries. It is -1 if none does now.
	More int
	// Least is set if More is only a lower bound, because there are too many sets to try.
	Least bool
	// Critical lists the servers whose failure alone leaves no majority.
	Critical []raft.NodeID
	// Connected counts the voters that the best connected voter reaches. It leaves out those that
	// cannot save entries, and SomeCannotSave is set if there are any.
	Connected      Tally
	SomeCannotSave bool
}

// Tolerance returns how many more failures the cluster can survive. A server that has only lost its
// leader counts as able to elect another one. It allocates, and is not meant for every frame.
func (a *Assessment) Tolerance() Tolerance {
	if a.tolerance == nil {
		t := a.findTolerance()
		if a.Source.RealTime && t.More > a.provenTolerance() {
			t = Tolerance{Unknown: true}
		}
		a.tolerance = &t
	}
	return *a.tolerance
}

// Saves reports whether a server could save a new entry now. It cannot if its disk is blocked, or
// if it has been waiting for a snapshot for seconds.
func (a *Assessment) Saves(s *Server) bool {
	return !(s.Current && s.Disk.Blocks()) && a.snapshotBytes(s) == 0
}

// isUncertain reports whether it is not known if a server can be counted on.
func (a *Assessment) isUncertain(s *Server) bool {
	switch {
	case s.Suffrage != Voter:
		return s.Suffrage == SuffrageUnknown
	case s.Unreachable: // it is of no use to the others, but may belong to a hidden majority
		return a.Count(a.Config, (*Server).hidden).Enough()
	case s.hidden() && s.Report != ReportedActive && s.Report != ReportedInactive:
		return true
	case !s.MayRun() || !a.Saves(s):
		return false
	case s.Disk.LogDeleted: // it still votes, but what it acknowledges is not on any disk
		return true
	}
	return s.MissesPolls || (a.lags(s) && a.Linked(a.Leader, s))
}

func (a *Assessment) findTolerance() Tolerance {
	if len(a.Config.Voters) == 0 {
		return Tolerance{Unknown: true}
	}
	// In a stalled cluster, no majority exists even if all voters of unknown liveness are running.
	if !a.Stalled() && (a.unexplainedLoss || a.Find(a.isUncertain) != nil) {
		return Tolerance{Unknown: true}
	}

	var voters []*Server
	t, complete := Tolerance{More: -1, Connected: Tally{New: Share{Of: len(a.Config.Voters)},
		Old: Share{Of: len(a.Config.Outgoing)}}}, true
	for i := range a.Servers {
		if s := &a.Servers[i]; s.Suffrage == Voter && s.MayRun() && !s.Unreachable {
			if a.Saves(s) {
				voters = append(voters, s)
			} else {
				t.SomeCannotSave = true
			}
		}
	}

	for _, s := range voters {
		reach := a.Count(a.Config, func(peer *Server) bool {
			return peer.MayRun() && a.Saves(peer) && a.Linked(s, peer)
		})
		if reach.Spare() > t.Connected.Spare() {
			t.Connected = reach
		}
		complete = complete &&
			!slices.ContainsFunc(voters, func(p *Server) bool { return !a.Linked(s, p) })
	}

	switch {
	case !t.Connected.Enough():
		// In the cluster's configuration, no voter reaches a majority that can save entries. But a
		// server whose own configuration has different voters needs a majority of those voters
		// instead, so that server may still win an election.
		if a.Find(func(s *Server) bool {
			return s.OtherVoters && s.Majority == Yes && a.MayWin(s)
		}) != nil {
			return Tolerance{Unknown: true}
		}
		return t
	case complete:
		t.More = t.Connected.Spare()
	case len(voters) <= maxEnumerated:
		t.More = a.enumerate(voters)
	default:
		// There are too many combinations of failed voters to try them all. Assume that the cluster
		// survives at least one failure. The loop below tests this for each voter, and the result
		// is changed to 0 if the failure of a single voter leaves no majority.
		t.More, t.Least = 1, true
	}

	for i := 0; i < len(voters) && (t.More == 0 || t.Least); i++ {
		if !a.survives(voters, func(s *Server) bool { return s == voters[i] }) {
			t.Critical = append(t.Critical, voters[i].ID)
		}
	}
	if len(t.Critical) > 0 {
		t.More, t.Least = 0, false
	}
	return t
}

// provenTolerance returns how many failures a live cluster survives if only those voters count
// that are reliable, and are all known to be connected with each other. It is at least 0.
func (a *Assessment) provenTolerance() int {
	voters := a.filter(func(s *Server) bool { return s.Suffrage == Voter && a.isReliable(s) })
	for {
		// Leave out the voter with the most doubtful links, until there are none.
		worst, mostDoubts := 0, 0
		for i, s := range voters {
			doubts := 0
			for _, peer := range voters {
				if peer != s && !(s.confirms(peer) && peer.confirms(s) && a.Linked(s, peer)) {
					doubts++
				}
			}
			if doubts > mostDoubts {
				worst, mostDoubts = i, doubts
			}
		}

		if mostDoubts == 0 {
			counted := a.Count(a.Config, func(s *Server) bool { return slices.Contains(voters, s) })
			return max(counted.Spare(), 0)
		}
		voters = slices.Delete(voters, worst, worst+1)
	}
}

// isReliable reports whether a server reports that it is ready, follows the leader and keeps up.
func (a *Assessment) isReliable(s *Server) bool {
	if s.Observed == nil || !s.Observed.Ready || !a.Leader.Runs() || a.NoCommitFor > 0 {
		return false
	}
	return a.followsLeader(s) && a.Saves(s) && !a.lags(s) && !a.isUnreliable(s)
}

// confirms reports whether a peer has recently answered a server's pings.
func (s *Server) confirms(peer *Server) bool {
	return s.Connects(peer) && !s.linkTo(peer).Unconfirmed
}

// survives reports whether one of the voters still reaches a majority after some have failed.
func (a *Assessment) survives(voters []*Server, failed func(*Server) bool) bool {
	return slices.ContainsFunc(voters, func(s *Server) bool {
		return !failed(s) && a.Count(a.Config, func(peer *Server) bool {
			return !failed(peer) && a.Saves(peer) && a.Reaches(s, peer)
		}).Enough()
	})
}

// enumerate returns one less than the size of the smallest set whose failure leaves no majority.
func (a *Assessment) enumerate(voters []*Server) int {
	smallest := len(voters)
	for set := uint(1); set < 1<<len(voters); set++ {
		if bits.OnesCount(set) < smallest && !a.survives(voters, func(s *Server) bool {
			i := slices.Index(voters, s)
			return i >= 0 && set&(1<<i) != 0
		}) {
			smallest = bits.OnesCount(set)
		}
	}
	return smallest - 1
}
