package main

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func TestStatusNamesSlowDisksAndLinks(t *testing.T) {
	const metrics = `raftarium_election_timeout_seconds{node="S1"} 1.68
raftarium_election_timeout_seconds{node="S2"} 1.23
raftarium_slow_fsync_seconds{node="S1"} 0
raftarium_slow_fsync_seconds{node="S2"} 0.41
raftarium_slow_round_trip_seconds{node="S1",peer="S2"} 0.3
`
	// Both servers run, and are in different terms during an election.
	s := &survey{Term: 8, ids: []raft.NodeID{1, 2},
		members: wire.Configuration{Voters: []raft.NodeID{1, 2}},
		Servers: []surveyedServer{{ID: 1, Member: "voter", Role: "candidate", Term: 8},
			{ID: 2, Member: "voter", Role: "follower", Term: 7}}}
	s.readLatency(&s.Servers[0], metrics, `node="S1"`)
	s.readLatency(&s.Servers[1], metrics, `node="S2"`)
	s.judge()
	var out strings.Builder
	s.printSlowness(&out)
	if want := "\nSlow disks or links (the election timeout is now 1680 ms):\n" +
		"  a round trip from S1 to S2 takes 300 ms\n  fsync on S2 takes 410 ms\n"; out.String() != want {
		t.Errorf("status prints %q", out.String())
	}
	if want := "there is no leader; an election may be under way; a round trip from S1 to S2 " +
		"takes 300 ms, fsync on S2 takes 410 ms"; s.Why != want {
		t.Errorf("the reason is %q", s.Why)
	}
}

func TestTimeoutFlagsSetTheCore(t *testing.T) {
	for _, c := range []struct {
		options timeoutOptions
		want    [3]raft.Time
	}{
		{timeoutOptions{election: 150e6}, [3]raft.Time{150_000, 300_000, 30_000}},
		{timeoutOptions{election: 1e9, heartbeat: 100e6}, [3]raft.Time{1e6, 2e6, 100_000}},
	} {
		r := c.options.config()
		if got := [3]raft.Time{r.ElectionMin, r.ElectionMax, r.Heartbeat}; got != c.want {
			t.Errorf("%+v sets %v", c.options, got)
		}
	}
}
