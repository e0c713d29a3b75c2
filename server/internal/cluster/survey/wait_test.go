package survey

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// mockGroups returns a connection to a mock of two servers with the groups default and orders. The
// log of the leader S1 ends at index 60 in both. The arguments are the servers' applied indexes,
// and the lag of S2 in the first group.
func mockGroups(t *testing.T, first, orders [2]raft.Index, lag int) *mockConnection {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		applied := first
		switch r.URL.Path {
		case "/metrics":
			fmt.Fprintf(w, "raftarium_follower_lag_entries{peer=\"S2\"} %d\n", lag)
			return
		case "/v1/groups":
			fmt.Fprint(w, `{"groups":[{"name":"default"},{"name":"orders"}]}`)
			return
		case "/v1/groups/orders/status":
			applied = orders
		}
		st := wire.Metadata{Cluster: "c", Term: 2, Leader: new(raft.NodeID(1)),
			Configuration: wire.Configuration{Voters: []raft.NodeID{1, 2}},
			Members:       []wire.MemberStatus{{ID: 1}, {ID: 2}, {ID: 3}}} // S3 was removed
		for i, role := range []string{"leader", "follower"} {
			st.Nodes = append(st.Nodes, wire.NodeStatus{ID: raft.NodeID(i + 1), Role: role, Term: 2,
				Alive: true, LastIndex: 60, CommitIndex: applied[i], LastApplied: applied[i]})
		}
		_ = json.NewEncoder(w).Encode(st)
	}))
	t.Cleanup(s.Close)
	return connectTo(s.Listener.Addr().String())
}

func TestWaitRequiresEveryEntryInEveryGroup(t *testing.T) {
	all, short := [2]raft.Index{60, 60}, [2]raft.Index{60, 59}
	for name, c := range map[string]struct {
		first, orders [2]raft.Index
		lag           int
		group, want   string
	}{
		"caught up":                 {all, all, 0, "", ""},
		"not applied":               {short, all, 0, "", "S2 has not caught up"},
		"not persisted":             {all, all, 1, "", "S2 has not caught up"},
		"all servers restarted":     {[2]raft.Index{}, all, 0, "", "S2 has not caught up"},
		"the leader is applying":    {[2]raft.Index{3, 60}, all, 0, "", "S1 has not caught up"},
		"behind in another group":   {all, short, 0, "", "group orders: S2 has not caught up"},
		"only one group is awaited": {all, short, 0, wire.FirstGroup, ""},
	} {
		cluster := mockGroups(t, c.first, c.orders, c.lag)
		cluster.Group = c.group
		s, err := Wait(t.Context(), cluster, 1)
		if len(s.ids) != 2 {
			t.Errorf("%s: the members are %v, want S1 and S2", name, s.ids)
		}
		if (err == nil) != (c.want == "") ||
			err != nil && (exit.Status(err) != exit.Failed || !strings.HasPrefix(err.Error(), c.want)) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestTheGoalFollowsABusyLeader(t *testing.T) {
	var p Progress
	for _, c := range []struct {
		millis     int64
		term       raft.Term
		last, want raft.Index
	}{
		{0, 2, 0, 0}, // the leader was not reached
		{0, 2, 100, 100}, {400, 2, 200, 100}, {800, 2, 300, 100}, {1200, 2, 400, 200},
		{5000, 2, 900, 400}, // a slow survey
		{5200, 3, 850, 850}, // a new leader with a shorter log
	} {
		s := &Survey{Term: c.term, Leader: 1, Servers: []Server{{ID: 1, lastIndex: c.last}}}
		if got := p.Goal(s, time.UnixMilli(c.millis)); got != c.want {
			t.Errorf("after %d ms, the goal is %d, want %d", c.millis, got, c.want)
		}
	}
}

func TestTheLagIsUnknownUntilTheLeaderHasReachedAServer(t *testing.T) {
	applied := [2]raft.Index{60, 60}
	for unconfirmed, known := range map[int]bool{59: true, 60: false, 61: false} {
		s, err := Wait(t.Context(), mockGroups(t, applied, applied, unconfirmed), 1)
		if got := s.Servers[1].Lag != nil; got != known || exit.Status(err) != exit.Failed {
			t.Errorf("%d of 60 entries unconfirmed: lag known = %v, error = %v", unconfirmed, got, err)
		}
	}
}
