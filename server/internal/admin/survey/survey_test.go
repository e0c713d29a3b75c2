package survey

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// Each server is described by one letter: w is working, c was not reached but the leader is
// connected to it, d is down, o is in an older term, f has a full disk, and p is paused.
func TestAMajorityIsNeededToCommit(t *testing.T) {
	three := wire.Configuration{Voters: []raft.NodeID{1, 2, 3}}
	joint := wire.Configuration{Voters: []raft.NodeID{1, 4, 5}, Outgoing: []raft.NodeID{1, 2, 3}}
	learner := wire.Configuration{Voters: []raft.NodeID{1, 2}, Learners: []raft.NodeID{3}}
	for _, c := range []struct {
		members wire.Configuration
		servers string
		leader  raft.NodeID
		why     string
	}{
		{three, "www", 1, ""}, {three, "wwd", 1, ""}, {three, "wcd", 1, ""}, {three, "wdw", 0, "no leader"},
		{three, "wdd", 1, "S2, S3"}, {three, "wod", 1, "S2, S3"}, {three, "wfp", 1, "S2, S3"},
		{three, "fww", 1, "full"},
		{joint, "wwwww", 1, ""}, {joint, "wddww", 1, "S2, S3"}, {joint, "wwwdd", 1, "S4, S5"},
		{joint, "wwdwd", 1, ""},
		{learner, "wwd", 1, ""}, {learner, "wdw", 1, "take part: S2"},
	} {
		s := Survey{Term: 2, Leader: c.leader, Members: c.members}
		for i, how := range c.servers {
			r := Server{ID: raft.NodeID(i + 1), Member: "voter", Role: "follower", Term: 2,
				DiskFull: how == 'f', paused: how == 'p', Connected: how == 'c'}
			if how == 'o' {
				r.Term = 1
			}
			if how == 'c' || how == 'd' {
				r.Role, r.Term = "", 0
			}
			if i == 2 && len(c.members.Learners) > 0 {
				r.Member = "learner"
			}
			s.Servers = append(s.Servers, r)
		}
		s.assess()
		if s.CanCommit != (c.why == "") || !strings.Contains(s.Why, c.why) {
			t.Errorf("%s of %+v: %t, %q", c.servers, c.members, s.CanCommit, s.Why)
		}
	}
}

func TestStatusNamesSlowDisksAndLinks(t *testing.T) {
	const metrics = `raftarium_election_timeout_seconds{node="S1"} 1.68
raftarium_election_timeout_seconds{node="S2"} 1.23
raftarium_slow_fsync_seconds{node="S1"} 0
raftarium_slow_fsync_seconds{node="S2"} 0.41
raftarium_slow_round_trip_seconds{node="S1",peer="S2"} 0.3
`
	// Both servers run, and are in different terms during an election.
	s := &Survey{Term: 8, ids: []raft.NodeID{1, 2},
		Members: wire.Configuration{Voters: []raft.NodeID{1, 2}},
		Servers: []Server{{ID: 1, Member: "voter", Role: "candidate", Term: 8},
			{ID: 2, Member: "voter", Role: "follower", Term: 7}}}
	s.readLatency(&s.Servers[0], metrics, `node="S1"`)
	s.readLatency(&s.Servers[1], metrics, `node="S2"`)
	s.assess()
	if got := s.Servers[0].ElectionTimeoutMillis; got != 1680 {
		t.Errorf("the election timeout of S1 is %d ms", got)
	}
	if want := "there is no leader; an election may be under way; a round trip from S1 to S2 " +
		"takes 300 ms, fsync on S2 takes 410 ms"; s.Why != want {
		t.Errorf("the reason is %q", s.Why)
	}
}
