package survey

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/wire"
)

// statuses has one status for each server that runs a group.
type statuses []wire.Metadata

func (all statuses) of(id raft.NodeID) *wire.Metadata {
	if i := slices.IndexFunc(all, func(m wire.Metadata) bool { return m.ID == id }); i >= 0 {
		return &all[i]
	}
	return nil
}

// mockServers mocks servers with a first group and the group orders. Those without a status in
// first are stopped. The others are all endpoints, unless tunnel leaves only one of them reachable.
func mockServers(t *testing.T, first, orders statuses, tunnel bool) *mockConnection {
	address := func(host string, id raft.NodeID) string { return fmt.Sprintf("%s/%d", host, id) }
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id, path := raft.NodeID(r.URL.Path[1]-'0'), r.URL.Path[2:]
		if first.of(id) == nil || tunnel && id != first[0].ID {
			panic(http.ErrAbortHandler)
		}
		group, name := first, ""
		if strings.Contains(path, "orders") {
			group, name = orders, "orders"
		}
		if n, _ := strconv.Atoi(r.FormValue("member")); n != 0 && group.of(id) != nil {
			id = raft.NodeID(n)
		}
		switch {
		case path == "/metrics" && orders.of(id) != nil:
			fmt.Fprintln(w, `raftarium_term{group="orders"} 1`)
		case path == "/v1/groups" && orders.of(id) != nil:
			fmt.Fprint(w, `{"groups":[{"name":"orders"}]}`)
		case !strings.HasSuffix(path, "/status"):
			fmt.Fprint(w, "{}")
		case group.of(id) == nil:
			w.WriteHeader(http.StatusNotFound)
			_ = json.NewEncoder(w).Encode(wire.ErrorBody{Error: "no group", Why: errcode.UnknownGroup})
		default:
			m := *group.of(id)
			lost := m.Members
			m.Group, m.Members = name, nil
			for _, peer := range slices.Concat(m.Configuration.Voters, m.Configuration.Learners) {
				member := wire.MemberStatus{ID: peer, Address: address(r.Host, peer)}
				if first.of(peer) == nil {
					member.Unreachable = errcode.PeerRefused
				} else if lost != nil && peer != id {
					member.Unreachable = lost[0].Unreachable
				}
				m.Members = append(m.Members, member)
			}
			_ = json.NewEncoder(w).Encode(m)
		}
	}))
	t.Cleanup(s.Close)
	var endpoints []string
	for _, m := range first {
		endpoints = append(endpoints, address(s.Listener.Addr().String(), m.ID))
	}
	return &mockConnection{pool: endpoint.New(endpoints, endpoint.Options{})}
}

func TestTheVerdictFollowsTheBestEvidence(t *testing.T) {
	type status = wire.Metadata
	of3 := func(id, leader raft.NodeID) status { return statusOf(id, leader, 2, 20, 1, 2, 3) }
	isolated := func(m status) status {
		m.Members = []wire.MemberStatus{{Unreachable: "no answer to pings"}}
		return m
	}
	doubtful := func(m status) status { m.Nodes[0].Doubtful = true; return m }
	full := func(m status) status { m.Nodes[0].DiskFull = true; return m }
	restarted := func(m status) status { m.Nodes[0].CommitIndex = 0; return m }
	reports := func(report string, m status) status { m.Nodes[0].Observations = report; return m }
	pending := func(fields string) statuses {
		return statuses{reports("self symptoms noCommitFor=12000000 "+fields, of3(1, 1)),
			reports("self stuckFor=9000000", of3(2, 1)), of3(3, 1)}
	}
	digest := func(d string, m status) status { m.Digests = map[raft.Index]string{3: d}; return m }
	learner, waiting := statusOf(2, 1, 1, 5, 1), of3(2, 0)
	learner.Configuration.Learners = []raft.NodeID{2}
	waiting.Mismatches = []wire.Mismatch{{Text: "S2 waits"}}
	reconnecting := of3(1, 1)
	reconnecting.Members = []wire.MemberStatus{{Unreachable: errcode.PeerRefused}}
	healthy := statuses{of3(1, 1), of3(2, 1), of3(3, 1)}
	remembering := statusOf(2, 2, 2, 20, 2)
	remembering.Record = &wire.Record{Groups: []string{"orders"}}
	const lacks = "S2 does not run the group orders; restart it with that name in --groups"
	for name, c := range map[string]struct {
		first, orders statuses
		tunnel        bool
		status, wait  int    // the exit statuses without and with --wait
		want          string // in the JSON
	}{
		"healthy":                                {healthy, healthy, true, 0, 0, ""},
		"a learner names a former leader":        {statuses{learner, doubtful(statusOf(1, 0, 1, 0, 1))}, nil, false, 1, 1, `"leader":0`},
		"followers name a stopped leader":        {healthy[1:], nil, false, 1, 1, `"leader":0`},
		"a removed server has a later term":      {append(statuses{statusOf(4, 0, 9, 10, 1, 2, 3, 4)}, healthy...), nil, false, 0, 0, ""},
		"isolated leader":                        {statuses{isolated(of3(1, 1)), of3(2, 1), of3(3, 1)}, nil, false, 1, 1, "cannot reach a majority"},
		"nobody follows the leader":              {statuses{of3(1, 1), of3(2, 0), of3(3, 0)}, nil, false, 1, 1, "cannot reach a majority"},
		"the followers have just started":        {statuses{reconnecting, of3(2, 1), of3(3, 1)}, nil, false, 0, 0, ""},
		"all isolated":                           {statuses{isolated(of3(1, 0)), isolated(of3(2, 0))}, nil, false, 1, 1, "no voter is connected"},
		"the quorum needs a wiped server":        {statuses{of3(1, 1), doubtful(of3(2, 1))}, nil, false, 1, 1, "all members are needed"},
		"the election needs a wiped server":      {statuses{of3(1, 0), doubtful(of3(2, 0))}, nil, false, 1, 1, "all members are needed"},
		"the quorum needs a lagging server":      {statuses{of3(1, 1), statusOf(2, 1, 2, 4, 1, 2, 3)}, nil, false, 1, 1, "not caught up with the leader: S2"},
		"full disks":                             {statuses{of3(1, 1), full(of3(2, 1)), full(of3(3, 1))}, nil, false, 1, 1, `S2, S3, so delete keys, or make room"`},
		"a write has waited for 10 s":            {pending("commit=20 pendingFor=10000000"), nil, false, 1, 1, "has not finished on S2"},
		"a write has waited for 9 s":             {pending("commit=20 pendingFor=9000000"), nil, false, 0, 0, ""},
		"it was committed since the report":      {pending("commit=19 pendingFor=10000000"), nil, false, 0, 0, ""},
		"nothing is pending any longer":          {pending("commit=20"), nil, false, 0, 0, ""},
		"founded again in the same term":         {statuses{statusOf(1, 1, 1, 3, 1), restarted(statusOf(2, 0, 1, 8, 1))}, nil, false, 1, 1, "two histories"},
		"founded again and restarted":            {statuses{configuredAt(0, statusOf(1, 1, 5, 50, 1)), configuredAt(7, restarted(of3(2, 0)))}, nil, false, 1, 1, "two histories"},
		"a follower has committed other entries": {statuses{digest("a", of3(1, 1)), of3(2, 1), digest("b", statusOf(3, 1, 2, 3, 3))}, nil, false, 1, 1, "two histories"},
		"only the inventory has a group":         {statuses{remembering}, nil, false, 1, 1, lacks},
		"only a non-member responds":             {statuses{statusOf(3, 0, 0, 0, 1)}, nil, false, 4, 4, "add a current member"},
		"a group waits":                          {healthy, statuses{of3(1, 0), waiting, of3(3, 0)}, false, 1, 1, "S2 waits"},
		"one member lacks a group":               {healthy, statuses{of3(1, 1), of3(3, 1)}, false, 0, 1, lacks},
		"only a follower runs a group":           {healthy, statuses{of3(3, 0)}, false, 1, 1, lacks},
		"only the tunnel's end runs a group":     {healthy, statuses{of3(1, 0)}, true, 1, 1, lacks},
		"the tunnel's end lacks a group":         {healthy, statuses{of3(2, 2), of3(3, 2)}, true, 4, 4, "S1 does not run the group orders"},
		"a group has other members":              {healthy, statuses{statusOf(1, 1, 2, 20, 1)}, false, 0, 1, "differ from those of the first group"},
	} {
		s, err := Wait(t.Context(), mockServers(t, c.first, c.orders, c.tunnel), 0)
		text, _ := json.Marshal(s)
		if exit.Status(err) != c.status || s.CanCommit != (c.status == 0) || !strings.Contains(string(text), c.want) {
			t.Errorf("%s: got %v, want status %d and %q in\n%s", name, err, c.status, c.want, text)
		}
		if _, err := Wait(t.Context(), mockServers(t, c.first, c.orders, c.tunnel), 1); exit.Status(err) != c.wait {
			t.Errorf("%s: with a wait, got %v, want status %d", name, err, c.wait)
		}
	}
}

// S2 and S3 run release 0.9. Their own statuses look healthy, so only S1 reports the refusal.
func TestStatusNamesAMemberWhoseReleaseIsRefused(t *testing.T) {
	upgraded := statusOf(1, 0, 2, 20, 1, 2, 3)
	upgraded.Members = []wire.MemberStatus{{Unreachable: errcode.PeerOutdated}}
	all := statuses{upgraded, statusOf(2, 2, 2, 20, 1, 2, 3), statusOf(3, 2, 2, 20, 1, 2, 3)}

	s, err := Wait(t.Context(), mockServers(t, all, nil, false), 0)
	want := []string{"S2 " + errcode.OutdatedRelease, "S3 " + errcode.OutdatedRelease}
	if exit.Status(err) != 1 || err.Error() != want[0] || !slices.Equal(s.Mismatches, want) {
		t.Errorf("got %v and the mismatches %q, want status 1 and %q", err, s.Mismatches, want)
	}
	if got := s.Servers[0].Problem; got != "its release is incompatible with that of S2" || !s.CanCommit {
		t.Errorf("S1 has the problem %q, and CanCommit is %v", got, s.CanCommit)
	}
}
