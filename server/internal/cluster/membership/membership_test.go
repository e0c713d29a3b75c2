package membership_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/membership"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/wire"
)

// mockLeader returns a Changer for a mock cluster with the voter S1 and the learner S2. The leader
// answers the first change requests with the given HTTP statuses, and later requests with 200. The
// changes counter counts these requests, and lag() supplies the learner's reported lag.
func mockLeader(t *testing.T, lag func() int, changes *atomic.Int32, statuses ...int) *membership.Changer {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1/status":
			_ = json.NewEncoder(w).Encode(wire.Metadata{Cluster: "fake", ID: 1, Leader: new(raft.NodeID(1)),
				Members: []wire.MemberStatus{{ID: 1}, {ID: 2}},
				Configuration: wire.Configuration{Voters: []raft.NodeID{1},
					Learners: []raft.NodeID{2}}})
		case "/metrics":
			fmt.Fprintf(w, "raftarium_follower_lag_entries{peer=\"S2\"} %d\n", lag())
		default:
			if n := int(changes.Add(1)); n <= len(statuses) {
				w.WriteHeader(statuses[n-1])
			}
		}
	}))
	t.Cleanup(s.Close)
	c := remote.New()
	c.Endpoints = s.Listener.Addr().String()
	return &membership.Changer{Cluster: c, Progress: membership.Silent{}}
}

func TestALearnerIsPromotedOnlyAfterItHasCaughtUp(t *testing.T) {
	var polls, changes atomic.Int32
	m := mockLeader(t, func() int {
		if polls.Add(1) <= 2 {
			return 60 // few entries can still be many megabytes
		}
		return 0
	}, &changes)
	if err := m.Promote(t.Context(), 2, nil); err != nil || polls.Load() != 3 || changes.Load() != 1 {
		t.Errorf("%v after %d polls and %d changes", err, polls.Load(), changes.Load())
	}
}

func TestAChangeIsRetriedOnlyIfItWasNotExecuted(t *testing.T) {
	for status, want := range map[int]struct{ exit, requests int }{
		http.StatusServiceUnavailable: {0, 2},
		http.StatusGatewayTimeout:     {exit.Undecided, 1},
		http.StatusConflict:           {exit.Failed, 1},
	} {
		var changes atomic.Int32
		err := mockLeader(t, func() int { return 0 }, &changes, status).Remove(t.Context(), 2)
		if exit.Status(err) != want.exit || int(changes.Load()) != want.requests {
			t.Errorf("status %d: %v after %d requests, want %+v", status, err, changes.Load(), want)
		}
	}
}
