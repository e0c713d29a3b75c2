package survey

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// assess sets s.CanCommit, s.Unknown and s.Why. A cluster can commit if it has a leader whose disk
// is not full and whose state machine is not stuck, and a quorum of voters that are working in the
// leader's term, are connected to it, have its committed entries, and still have their log files.
// Whatever else is known, it cannot commit if the leader has committed nothing for maxPending
// although writes wait.
func (s *Survey) assess() {
	s.CanCommit, s.Unknown, s.Why = false, false, ""
	leader := s.leader()
	present := func(r *Server) bool { return s.mayWork(r) && s.linked(leader, r) }
	follows := func(r *Server) bool { return s.works(r) && s.linked(leader, r) }
	current := func(r *Server) bool { return follows(r) && !r.behind }
	absent := s.names(func(r *Server) bool { return !present(r) })

	switch {
	case s.Group == "" && s.Reporter != 0 && !s.hasQuorum(s.mayWork) &&
		!slices.ContainsFunc(s.ids, s.collector.heard):
		s.Unknown = true
		s.Why = s.Reporter.String() + " does not list itself as a member, and none of the " +
			"members that it lists has responded; add a current member to --endpoints"
	case !s.hasQuorum(s.mayWork):
		s.Why = s.explainNoQuorum()
	case !s.hasQuorum(s.works):
		s.Unknown = true
		s.Why = "no report shows whether these voters are down or only out of reach: " +
			s.missingVoters() + "; check through another member"
		if leader == nil {
			s.Why += ". Writes through this endpoint fail, because it has no leader"
		}
	case leader != nil && !s.hasQuorum(follows):
		s.Why = "the leader cannot reach a majority of the voters"
	case absent != "" && !s.hasQuorum(func(r *Server) bool { return present(r) && !r.doubtful }):
		s.Why = s.names(func(r *Server) bool { return r.doubtful }) + " may be new or have lost " +
			"data, so all members are needed, and these do not take part: " + absent +
			"; start any that are not running"
	case s.Leader == 0:
		s.Why = "there is no leader" + s.explainNoLeader()
	case leader == nil:
		s.Unknown, s.Why = true, "the leader "+s.Leader.String()+" is not among the members"
	case leader.Role == "" &&
		(leader.Problem != "" || !slices.Contains(s.Members.Voters, s.Reporter)):
		s.Unknown = true
		s.Why = s.Leader.String() + " has not confirmed that it still leads; add a reachable " +
			"address of that server to --endpoints"
	case leader.paused:
		s.Why = "the leader is paused"
	case !s.hasQuorum(current):
		s.Why = "a majority of the voters is needed, and these have not caught up with the " +
			"leader: " + s.names(func(r *Server) bool { return r.behind && r.Member != "learner" })
	case !s.hasQuorum(func(r *Server) bool { return current(r) && !r.LogDeleted }):
		s.Why = "a write needs a majority of voters that still have their log files, and those " +
			"of " + s.withDeletedLog() + " were deleted"
	case leader.DiskFull:
		s.Why = explainFullLeader(leader)
	case leader.MachineStuck != "":
		s.leaderStuck = true
		s.Why = "the leader is waiting for its state machine, in which " + leader.MachineStuck +
			"; it hands over if the machine of another voter gets further"
	case leader.pendingFor() >= maxPending:
		s.Why = s.explainPending(leader)
	default:
		s.CanCommit = true
	}

	if !s.CanCommit && len(s.Cuts) > 0 {
		s.Why += "; these links are cut: " + strings.Join(s.DescribeCuts(), ", ")
	}
	if !s.CanCommit && len(s.Slow) > 0 {
		s.Why += "; " + strings.Join(s.Slow, ", ")
	}
}

// explainNoQuorum says which voters are missing from a quorum, and what to do.
func (s *Survey) explainNoQuorum() string {
	why := "a majority of the voters is needed, and these do not take part: " + s.missingVoters()
	why += s.explainFullDisks()
	if s.hasQuorum(func(r *Server) bool { return r.Role != "" || r.excluded || s.mayWork(r) }) {
		return why // enough of them are running
	}
	if s.Group != "" && len(s.Mismatches) > 0 {
		return why + "; 'raftarium status' shows the servers' advice for this group"
	}
	if s.hasQuorum(func(r *Server) bool { return r.Role == "" && !r.stopped }) {
		why += "; check from another machine that they are not just cut off from this one"
	}
	return why + "; if they are gone for good, run 'raftarium doctor DIR' where a server is left"
}

// explainNoLeader returns the rest of the sentence "there is no leader" for a quorum that is
// running. It mentions an election only if no report shows an obstacle to one.
func (s *Survey) explainNoLeader() string {
	canWin := func(from Server) bool {
		return from.Member != "learner" && s.works(&from) &&
			s.hasQuorum(func(r *Server) bool { return s.works(r) && s.linked(&from, r) })
	}
	switch doubtful := s.names(func(r *Server) bool { return r.doubtful }); {
	case len(s.Mismatches) > 0: // they have the servers' own explanations
		return ""
	case !slices.ContainsFunc(s.Servers, canWin):
		return ", and no voter is connected to a majority of the voters"
	case doubtful != "":
		return ", and " + doubtful + " may be new or have lost data"
	}
	return "; an election may be under way"
}

// names lists the members that match, as in "S1, S3".
func (s *Survey) names(matches func(*Server) bool) string {
	var names []string
	for i := range s.Servers {
		if r := &s.Servers[i]; r.Member != "none" && matches(r) {
			names = append(names, r.ID.String())
		}
	}
	return strings.Join(names, ", ")
}

func (s *Survey) missingVoters() string {
	return s.names(func(r *Server) bool { return r.Member != "learner" && !s.works(r) })
}

// Inability describes a cluster's problem if CanCommit and Unknown are both false. A leader whose
// state machine is stuck still commits entries, but does not respond to its clients.
func (s *Survey) Inability() string {
	if s.split {
		return "is split"
	}
	if s.partial {
		return "cannot commit in some groups"
	}
	if s.leaderStuck {
		return "cannot complete writes"
	}
	return "cannot commit"
}

// leader returns the leader, or nil if there is none.
func (s *Survey) leader() *Server {
	i := slices.IndexFunc(s.Servers, func(r Server) bool { return r.ID == s.Leader })
	if i < 0 {
		return nil
	}
	return &s.Servers[i]
}

// LeaderHidden reports whether the cluster has a leader that could not be asked. The lag of the
// other members is then unknown.
func (s *Survey) LeaderHidden() bool {
	leader := s.leader()
	return leader != nil && leader.NotVisible != ""
}

// works reports whether a member is known to take part in commits. For a member that is not
// visible, it is enough that it is connected to the leader, or to a follower of a leader that is
// not visible either. A leader without a quorum would step down within an election timeout.
func (s *Survey) works(r *Server) bool {
	if r.excluded {
		return false
	}
	if r.Role == "" {
		return r.Connected || (r.NotVisible != "" && s.LeaderHidden())
	}
	// Terms differ during an election, so compare them only if there is a leader.
	return (r.Term == s.Term || s.leader() == nil) && !r.DiskFull && !r.paused
}

// mayWork reports whether a member works, or could work for all that is known. Through a tunnel, a
// member that is cut off from the others looks the same as one whose peers have all lost power.
func (s *Survey) mayWork(r *Server) bool {
	if s.works(r) {
		return true
	}

	wasReached := r.Role != ""
	if wasReached || r.excluded {
		return false
	}
	return r.NotVisible != "" || s.LeaderHidden() || (s.tunnelled && !r.stopped)
}

// hasQuorum reports whether the members for which counts is true form a quorum.
func (s *Survey) hasQuorum(counts func(*Server) bool) bool {
	up := map[raft.NodeID]bool{}
	for i := range s.Servers {
		up[s.Servers[i].ID] = counts(&s.Servers[i])
	}
	return HasQuorum(s.Members.Voters, s.Members.Outgoing, up)
}

// HasQuorum reports whether the servers that are up include a majority of the voters and, during
// joint consensus, also a majority of the outgoing voters.
func HasQuorum(voters, outgoing []raft.NodeID, up map[raft.NodeID]bool) bool {
	for _, set := range [][]raft.NodeID{voters, outgoing} {
		n := 0
		for _, id := range set {
			if up[id] {
				n++
			}
		}
		if len(set) > 0 && n <= len(set)/2 {
			return false
		}
	}
	return true
}
