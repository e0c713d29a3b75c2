package membership_test

import (
	"encoding/json"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/membership"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/wire"
)

// The mock leader S1 refuses a transfer to S2 until it has heard from S2 again.
func TestATransferIsRetriedBrieflyIfItsTargetIsUnreachable(t *testing.T) {
	for name, test := range map[string]struct {
		refusals int32
		status   int
	}{
		"the target has stalled briefly": {1, 0},
		"the target is down":             {math.MaxInt32, exit.Failed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var requests atomic.Int32
			c := mockCluster(t, func(w http.ResponseWriter) {
				if requests.Add(1) <= test.refusals {
					w.WriteHeader(http.StatusConflict)
					_, _ = io.WriteString(w,
						`{"error":"it has not been heard from recently","why":"unreachable"}`)
				}
			}, func() (raft.NodeID, raft.Term) {
				if requests.Load() > test.refusals {
					return 2, 2
				}
				return 1, 1
			})

			after, err := membership.Transfer(t.Context(), c, &survey.Survey{Leader: 1, Term: 1}, 2)
			switch {
			case exit.Status(err) != test.status:
				t.Errorf("%v after %d requests, want exit status %d", err, requests.Load(), test.status)
			case err == nil && after.Leader != 2:
				t.Errorf("the leader is %v, want S2", after.Leader)
			case err != nil && !strings.Contains(err.Error(), "not been heard from"):
				t.Errorf("the error %q lacks the leader's reason", err)
			}
		})
	}
}

// mockCluster returns a connection to a mock cluster of three voters. onTransfer handles each
// transfer request. current returns the leader and the term that /v1/status reports.
func mockCluster(t *testing.T, onTransfer func(http.ResponseWriter),
	current func() (raft.NodeID, raft.Term)) membership.Cluster {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1/admin/transfer":
			onTransfer(w)
		case "/v1/status":
			leader, term := current()
			_ = json.NewEncoder(w).Encode(wire.Metadata{Cluster: "fake", ID: leader, Leader: &leader, Term: term,
				Members:       []wire.MemberStatus{{ID: 1}, {ID: 2}, {ID: 3}},
				Configuration: wire.Configuration{Voters: []raft.NodeID{1, 2, 3}}})
		}
	}))
	t.Cleanup(s.Close)

	c := remote.New()
	c.Endpoints = s.Listener.Addr().String()
	return c
}

// The mock leader S1 responds that the outcome is unknown. A few polls later, term 2 has a leader.
func TestATransferWithAnUnknownOutcomeWaitsForTheElection(t *testing.T) {
	for name, test := range map[string]struct {
		to, winner raft.NodeID
		status     int
	}{
		"the target wins":     {2, 2, 0},
		"any successor wins":  {0, 3, 0},
		"the old leader wins": {0, 1, exit.Undecided},
		"another server wins": {2, 3, exit.Undecided},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var requests, polls atomic.Int32
			c := mockCluster(t, func(w http.ResponseWriter) {
				requests.Add(1)
				w.WriteHeader(http.StatusGatewayTimeout)
			}, func() (raft.NodeID, raft.Term) {
				if requests.Load() > 0 && polls.Add(1) > 3 {
					return test.winner, 2
				}
				return 1, 1
			})
			after, err := membership.Transfer(t.Context(), c, &survey.Survey{Leader: 1, Term: 1}, test.to)
			if exit.Status(err) != test.status || requests.Load() != 1 {
				t.Fatalf("%v after %d requests, want exit status %d after one", err, requests.Load(),
					test.status)
			}
			if err == nil && after.Leader != test.winner {
				t.Errorf("the leader is %v, want %v", after.Leader, test.winner)
			}
		})
	}
}
