package remote

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// serveStatus starts a server that answers every request with the given status.
func serveStatus(t *testing.T, cluster string, id, leader raft.NodeID) (address string) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(wire.Metadata{Cluster: cluster, ID: id, Leader: &leader})
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func TestResponsiveListsTheLeaderFirstAndSkipsFrozenServers(t *testing.T) {
	frozen, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer frozen.Close() //nolint:errcheck // it never accepts
	follower, leader := serveStatus(t, "a", 1, 2), serveStatus(t, "a", 2, 2)
	c := New()
	c.Endpoints = frozen.Addr().String() + "," + follower + "," + leader
	got, err := c.Responsive(t.Context())
	if err != nil || !slices.Equal(got, []string{leader, follower}) {
		t.Errorf("got %v, %v; want the leader %s, then %s", got, err, leader, follower)
	}
}
