package membership_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/membership"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/wire"
)

// mockGroups mocks S1, which lists only itself. The first changes wait for the group orders.
func mockGroups(t *testing.T, leader *raft.NodeID, waits int32) *membership.Changer {
	var changes atomic.Int32
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			_ = json.NewEncoder(w).Encode(wire.Metadata{Cluster: "fake", ID: 1, Leader: leader, Members: []wire.MemberStatus{{ID: 1}},
				Configuration: wire.Configuration{Voters: []raft.NodeID{1}}})
		} else if changes.Add(1) <= waits {
			w.WriteHeader(http.StatusGatewayTimeout)
			_ = json.NewEncoder(w).Encode(wire.ErrorBody{Why: errcode.GroupsPending, Outcome: "unknown",
				Error: "the change is not complete: the group orders has no leader"})
		}
	}))
	t.Cleanup(s.Close)
	c := remote.New()
	c.Endpoints = s.Listener.Addr().String()
	return &membership.Changer{Cluster: c, Progress: membership.Silent{}}
}

func TestARepeatedRemovalWaitsForTheGroups(t *testing.T) {
	if err := mockGroups(t, new(raft.NodeID(1)), 2).EnsureRemoved(t.Context(), 2); err != nil {
		t.Errorf("after a wait: %v", err)
	}
	err := mockGroups(t, new(raft.NodeID(1)), 0).EnsureRemoved(t.Context(), 2)
	if !errors.As(err, new(*membership.NotMemberError)) {
		t.Errorf("without a wait: %v", err)
	}
}

func TestAWaitingChangeDoesNotAddARemovedServerAgain(t *testing.T) {
	err := mockGroups(t, new(raft.NodeID(1)), 1).AwaitLearner(t.Context(), 2)
	const want = "the group orders has no leader; after that: S2 is not a member; the members are S1"
	if err == nil || err.Error() != want {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestAServerWithoutALeaderDoesNotDecideWhoIsAMember(t *testing.T) {
	if _, err := mockGroups(t, nil, 0).Lookup(t.Context(), 2); !errors.Is(err, membership.ErrNoLeader) {
		t.Errorf("got %v", err)
	}
}
