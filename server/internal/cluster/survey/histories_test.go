package survey

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/wire"
)

// statusOf returns the status of a server that has committed its whole log, of which the last entry
// is its configuration.
func statusOf(id, leader raft.NodeID, term raft.Term, commit raft.Index, voters ...raft.NodeID) wire.Metadata {
	m := wire.Metadata{ID: id, Cluster: "c", Term: term, Configuration: wire.Configuration{Voters: voters},
		Nodes: []wire.NodeStatus{{ID: id, Role: "follower", Term: term, Alive: true,
			CommitIndex: commit, LastApplied: commit, LastIndex: commit, LastTerm: term,
			ConfigIndex: &commit}}}
	if leader != 0 {
		m.Leader = &leader
	}
	if leader == id {
		m.Nodes[0].Role = "leader"
	}
	return m
}

func configuredAt(index raft.Index, m wire.Metadata) wire.Metadata {
	m.Nodes[0].ConfigIndex = &index
	return m
}

func TestOnlyEvidenceOfTwoHistoriesFails(t *testing.T) {
	type all = []wire.Metadata
	s2, s3 := configuredAt(6, statusOf(2, 2, 3, 20, 1, 2, 3)), configuredAt(6, statusOf(3, 2, 3, 20, 1, 2, 3))
	refusing, warning := s3, s3
	refusing.Mismatches = []wire.Mismatch{{Peer: 4, Refused: true, Text: "they refuse each other"}}
	warning.Mismatches = []wire.Mismatch{{Peer: 4, Text: "it waits"},
		{Peer: 5, Refused: true, Empty: true, Text: "it runs another machine"}}
	doubtful := statusOf(3, 1, 2, 9, 1, 2, 3)
	doubtful.Nodes[0].Doubtful = true
	changing := configuredAt(21, statusOf(1, 0, 3, 20, 1, 2))
	changing.Nodes[0].LastIndex, changing.Nodes[0].LastTerm = 21, 2
	joint := statusOf(1, 1, 2, 5, 1)
	joint.Configuration.Outgoing = []raft.NodeID{1, 2, 3}
	for name, c := range map[string]struct {
		statuses all
		want     string
	}{
		"refusal":                   {all{s2, refusing}, "refuse each other"},
		"same term":                 {all{statusOf(1, 1, 3, 2, 1), s2}, "S1 and S2 both lead in term 3"},
		"alone in an earlier term":  {all{statusOf(1, 1, 1, 50, 1), s2}, "S2 leads S1, S2, S3 in term 3"},
		"alone in a later term":     {all{statusOf(1, 1, 4, 50, 1), s2, s3}, "S1 leads S1 in term 4"},
		"alone with a shorter log":  {all{statusOf(1, 1, 4, 2, 1), s3}, "has committed index 20"},
		"alone with a longer log":   {all{configuredAt(0, statusOf(1, 1, 4, 50, 1)), s3}, "as of index 20"},
		"warning":                   {all{s2, warning}, ""},
		"one server asked twice":    {all{s2, s2, s3}, ""},
		"lagging founder":           {all{configuredAt(0, statusOf(1, 0, 3, 2, 1)), s2, s3}, ""},
		"partitioned":               {all{statusOf(1, 0, 9, 10, 1, 2, 3), s2, s3}, ""},
		"deposed":                   {all{statusOf(1, 1, 2, 9, 1, 2, 3), s2, s3}, ""},
		"deposed in a joint change": {all{joint, s2, s3}, ""},
		"deposed, wiped follower":   {all{statusOf(1, 1, 2, 9, 1, 2, 3), s2, doubtful}, ""},
		"removed":                   {all{configuredAt(22, statusOf(1, 1, 4, 50, 1)), s3}, ""},
		"empty":                     {all{configuredAt(0, statusOf(1, 1, 1, 5, 1)), statusOf(2, 0, 0, 0, 2)}, ""},
		"follows with other peers":  {all{statusOf(1, 2, 3, 20, 1, 2), s2, s3}, ""},
		"uncommitted change":        {all{changing, s2, s3}, ""},
	} {
		err := CheckHistories(c.statuses, c.statuses)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

// mockSplit mocks three servers, of which S1 and S2 are the endpoints. S2 leads, but S1 reports the
// status alone whenever isAlone returns true for the request's path.
func mockSplit(t *testing.T, alone wire.Metadata, isAlone func(path string) bool) *mockConnection {
	var members []wire.MemberStatus
	for id := raft.NodeID(1); id <= 3; id++ {
		s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasSuffix(r.URL.Path, "/status") {
				fmt.Fprint(w, `{"groups":[{"name":"orders"}]}`)
				return
			}
			m := statusOf(id, 2, 3, 20, 1, 2, 3)
			if id == 1 && isAlone(r.URL.Path) {
				m = alone
			}
			m.Members = members[:len(m.Configuration.Voters)]
			_ = json.NewEncoder(w).Encode(m)
		}))
		members = append(members, wire.MemberStatus{ID: id, Address: s.Listener.Addr().String()})
		defer s.Start()
		t.Cleanup(s.Close)
	}
	return &mockConnection{pool: endpoint.New([]string{members[0].Address, members[1].Address}, endpoint.Options{})}
}

func TestWaitFailsOnTwoHistoriesInAnyGroup(t *testing.T) {
	for path, want := range map[string]string{"/v1/status": "S2 leads", "/v1/groups/orders/status": "group orders: S2 leads"} {
		for _, wait := range []time.Duration{0, 1} {
			c := mockSplit(t, statusOf(1, 1, 4, 50, 1), func(p string) bool { return p == path })
			s, err := Wait(t.Context(), c, wait)
			if err == nil || exit.Status(err) != exit.Failed || s.CanCommit || !strings.HasPrefix(s.Why, want) {
				t.Errorf("%s, wait %v: CanCommit is %v, and the error is %v", path, wait, s.CanCommit, err)
			}
		}
	}
}

func TestAStatusFromBeforeTheClusterGrewIsNoEvidence(t *testing.T) {
	var asked atomic.Bool
	c := mockSplit(t, statusOf(1, 1, 1, 2, 1), func(string) bool { return !asked.Swap(true) })
	if s, err := Wait(t.Context(), c, 0); err != nil || !s.CanCommit {
		t.Errorf("CanCommit is %v, and the error is %v", s.CanCommit, err)
	}
}
