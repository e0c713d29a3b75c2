package survey

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/system/exit"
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

// mockTunnel returns a connection to a mock of S1, whose peers S2 and S3 have addresses that do not
// work from here. The mock does not forward status requests. unreachable is why
// S1 has no connection to its peers, or "".
func mockTunnel(t *testing.T, leader raft.NodeID, unreachable string) *mockConnection {
	blocked := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		panic(http.ErrAbortHandler)
	}))
	t.Cleanup(blocked.Close)
	hidden := blocked.Listener.Addr().String()
	st := wire.Metadata{ID: 1, Cluster: "c", Term: 2,
		Configuration: wire.Configuration{Voters: []raft.NodeID{1, 2, 3}},
		Nodes:         []wire.NodeStatus{{ID: 1, Role: "any", Term: 2, Alive: true}},
		Members: []wire.MemberStatus{{ID: 1, Address: hidden + "/1"},
			{ID: 2, Address: hidden + "/2", Unreachable: unreachable},
			{ID: 3, Address: hidden + "/3", Unreachable: unreachable}}}
	if leader != 0 {
		st.Leader = &leader
	}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/metrics" {
			fmt.Fprint(w, "raftarium_follower_lag_entries{peer=\"S2\"} 0\n"+
				"raftarium_follower_lag_entries{peer=\"S3\"} 0\n")
			return
		}
		_ = json.NewEncoder(w).Encode(st)
	}))
	t.Cleanup(s.Close)
	return connectTo(s.Listener.Addr().String())
}

func TestThroughATunnelConclusionsComeFromTheMembers(t *testing.T) {
	for name, c := range map[string]struct {
		leader       raft.NodeID
		unreachable  string
		status, wait int // the exit statuses without and with --wait
	}{
		"the leader":           {1, "", 0, 0},
		"a follower":           {2, "", 0, exit.Undecided},
		"no leader is known":   {0, "", exit.Undecided, exit.Undecided},
		"down, or cut off":     {0, "no answer within 2s", exit.Undecided, exit.Undecided},
		"stopped":              {0, "connection refused: no server listens there", 1, 1},
		"the leader just died": {2, "the other end closed the connection", 1, 1},
		"the leader is alone":  {1, "connection refused: no server listens there", 1, 1},
	} {
		cluster := mockTunnel(t, c.leader, c.unreachable)
		s, err := Wait(t.Context(), cluster, 0)
		if exit.Status(err) != c.status || s.CanCommit != (c.status == 0) ||
			s.Unknown != (c.status == exit.Undecided) || s.Servers[2].Problem != c.unreachable ||
			strings.Contains(s.Why, "doctor") != (c.status == exit.Failed) {
			t.Errorf("%s: %v, %+v", name, err, s)
		}
		if _, err := Wait(t.Context(), cluster, 1); exit.Status(err) != c.wait {
			t.Errorf("%s, with a wait: %v", name, err)
		}
		// A write that was refused must not get the exit status of an unknown outcome.
		if err := ExplainStall(cluster, io.EOF); exit.Status(err) != exit.Failed {
			t.Errorf("%s: a refused write is explained with %v", name, err)
		}
	}
}

func slowDisk(millis raft.Time, outsideFsync bool) *observation.Report {
	return &observation.Report{KnownSlowDisk: observation.SlowDisk{Took: millis * raft.Millisecond,
		OutsideFsync: outsideFsync}}
}

func slowRoundTrip(peer raft.NodeID, millis raft.Time) observation.Link {
	return observation.Link{Peer: peer, RoundTrip: observation.Slow{Took: millis * raft.Millisecond}}
}

func TestStatusNamesSlowDisksAndLinks(t *testing.T) {
	const metrics = `raftarium_election_timeout_seconds{node="S1"} 1.68
raftarium_election_timeout_seconds{node="S2"} 1.23
`
	// Both servers run, and are in different terms during an election.
	s := &Survey{Term: 8, ids: []raft.NodeID{1, 2},
		Members: wire.Configuration{Voters: []raft.NodeID{1, 2}},
		Servers: []Server{{ID: 1, Member: "voter", Role: "candidate", Term: 8},
			{ID: 2, Member: "voter", Role: "follower", Term: 7}}}
	s.Servers[0].observed = &observation.Report{Links: []observation.Link{slowRoundTrip(2, 300)}}
	s.Servers[1].observed = slowDisk(410, false)
	s.readLatency(&s.Servers[0], metrics, `node="S1"`)
	s.readLatency(&s.Servers[1], metrics, `node="S2"`)
	s.addSlowLinks()
	s.assess()
	if got := s.Servers[0].ElectionTimeoutMillis; got != 1680 {
		t.Errorf("the election timeout of S1 is %d ms", got)
	}
	if want := "there is no leader; an election may be under way; fsync on S2 takes 410 ms, " +
		"a round trip from S1 to S2 takes 300 ms"; s.Why != want {
		t.Errorf("the reason is %q", s.Why)
	}
}

func TestStatusDoesNotCallASlowWriteAnFsync(t *testing.T) {
	s := &Survey{}
	s.readLatency(&Server{ID: 1, observed: slowDisk(600, true)}, "# metrics\n", "")
	if got := strings.Join(s.Slow, "; "); got != "write plus fsync on S1 takes 600 ms" {
		t.Errorf("status reports %q", got)
	}
}

func TestStatusNamesALinkOnceAndBlamesAStallInsteadOfItsLinks(t *testing.T) {
	reports := map[raft.NodeID]*observation.Report{
		1: {Links: []observation.Link{slowRoundTrip(2, 160)}},
		2: {Links: []observation.Link{slowRoundTrip(1, 170), slowRoundTrip(3, 340)}},
		3: {Stalls: observation.Stalls{Total: 7700 * raft.Millisecond}},
	}
	s := &Survey{Leader: 2, ids: []raft.NodeID{1, 2, 3}}
	for _, id := range s.ids {
		s.readLatency(&Server{ID: id, observed: reports[id]}, "# metrics\n", "")
	}
	s.addSlowLinks()
	want := "the process of S3 recently did not run for 7700 ms; a round trip from S2 to S1 takes 170 ms"
	if got := strings.Join(s.Slow, "; "); got != want || !s.HasStalls() {
		t.Errorf("status reports %q", got)
	}
}
