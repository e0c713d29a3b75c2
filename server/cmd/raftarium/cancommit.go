package main

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// judge decides whether the cluster can commit: it has a leader with room on its disk, and a
// majority of the voters works with it.
func (s *survey) judge() {
	leader := slices.IndexFunc(s.Servers, func(r surveyedServer) bool { return r.ID == s.Leader })
	var missing []string
	working := map[raft.NodeID]bool{}
	for i := range s.Servers {
		r := &s.Servers[i]
		if working[r.ID] = r.connected; r.Role != "" {
			// During an election the terms differ, and that does not mean that a server is gone.
			working[r.ID] = (r.Term == s.Term || leader < 0) && !r.DiskFull && !r.paused
		}
		if !working[r.ID] && (r.Member == "voter" || r.Member == "leaving") {
			missing = append(missing, r.ID.String())
		}
	}
	majority := func(voters []raft.NodeID) bool {
		n := 0
		for _, id := range voters {
			if working[id] {
				n++
			}
		}
		return len(voters) == 0 || n > len(voters)/2
	}
	enough := majority(s.members.Voters) && majority(s.members.Outgoing)
	switch {
	case !enough:
		s.Why = "a majority of the voters is needed, and these do not take part: " +
			strings.Join(missing, ", ") + "; if they are gone for good, run 'raftarium doctor " +
			"DIR' where a server is left"
	case leader < 0:
		s.Why = "there is no leader; an election may be under way"
	case s.Servers[leader].DiskFull:
		s.Why = "the disk of the leader is full; delete keys, or make room"
	default:
		s.CanCommit = true
	}
	if !s.CanCommit && len(s.Slow) > 0 {
		s.Why += "; " + strings.Join(s.Slow, ", ")
	}
}

// has reports whether a change of the members is in force.
func (s *survey) has(c *wire.ChangeRequest) bool {
	m := &s.members
	return !slices.ContainsFunc(c.Vote, func(id raft.NodeID) bool {
		return !slices.Contains(m.Voters, id)
	}) && !slices.ContainsFunc(c.Learn, func(id raft.NodeID) bool {
		return !slices.Contains(m.Learners, id)
	}) && !slices.ContainsFunc(c.Remove, func(id raft.NodeID) bool {
		return slices.Contains(m.Voters, id) || slices.Contains(m.Learners, id)
	})
}
