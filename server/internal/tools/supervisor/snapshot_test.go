package supervisor

import (
	"net/http"
	"net/http/httptest"
	"os/exec"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

func TestASnapshotOfAllServersContinuesAfterAFailure(t *testing.T) {
	failing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		respond.WriteProblem(w, &respond.Problem{Status: http.StatusConflict, Text: "no snapshot"})
	}))
	defer failing.Close()
	var requests atomic.Int32
	current := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		requests.Add(1)
	}))
	defer current.Close()

	s := &Supervisor{cluster: cluster{Nodes: 2}, asker: failing.Client(),
		nodes: map[raft.NodeID]*process{1: {id: 1}, 2: {id: 2}}}
	for _, p := range s.nodes {
		p.Cmd = new(exec.Cmd) // counts as running
	}
	s.roster = &roster{held: s.cluster, addresses: map[raft.NodeID]string{
		1: failing.Listener.Addr().String(), 2: current.Listener.Addr().String()}}

	const want = "no snapshot"
	for _, id := range []raft.NodeID{1, 0} {
		if err := s.snapshot(t.Context(), id); err == nil || err.Error() != want {
			t.Errorf("snapshot of node %d: got %v, want %q", id, err, want)
		}
	}
	if got := requests.Load(); got != 1 {
		t.Errorf("S2 got %d requests, want 1 from the snapshot of all servers", got)
	}
}
