package membership_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/admin/membership"
	"github.com/raftarium/raftarium/server/internal/admin/remote"
	"github.com/raftarium/raftarium/server/internal/admin/survey"
	"github.com/raftarium/raftarium/server/wire"
)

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
			s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch r.URL.Path {
				case "/v1/admin/transfer":
					requests.Add(1)
					w.WriteHeader(http.StatusGatewayTimeout)
				case "/v1/status":
					leader, term := raft.NodeID(1), raft.Term(1)
					if requests.Load() > 0 && polls.Add(1) > 3 {
						leader, term = test.winner, 2
					}
					_ = json.NewEncoder(w).Encode(wire.Metadata{ID: leader, Leader: &leader, Term: term,
						Members:       []wire.MemberStatus{{ID: 1}, {ID: 2}, {ID: 3}},
						Configuration: wire.Configuration{Voters: []raft.NodeID{1, 2, 3}}})
				}
			}))
			defer s.Close()
			c := remote.New()
			c.Endpoints = s.Listener.Addr().String()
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
