package remote

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/server/wire"
)

func TestUnreachableMembersDoNotDelayAnEndpointThatIsBack(t *testing.T) {
	unreachable, err := net.Listen("tcp", "127.0.0.1:0") // it never accepts
	if err != nil {
		t.Fatal(err)
	}
	defer unreachable.Close()

	var failures atomic.Int32
	var s *httptest.Server
	s = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if failures.Add(-1) >= 0 {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		_ = json.NewEncoder(w).Encode(wire.Metadata{Cluster: "a", ID: 1, Members: []wire.MemberStatus{
			{ID: 1, Address: s.Listener.Addr().String()}, {ID: 2, Address: unreachable.Addr().String()}}})
	}))
	defer s.Close()
	c := New()
	c.Endpoints = s.Listener.Addr().String()
	if _, err := c.Responsive(t.Context()); err != nil {
		t.Fatal(err)
	}
	p, _ := c.Pool()

	if views := probeMembers(t.Context(), p); len(views) != 2 {
		t.Errorf("with an endpoint that is up, the round has %d results, want 2", len(views))
	}
	failures.Store(2) // the round's own probe, and the first poll
	if views := probeMembers(t.Context(), p); views != nil {
		t.Errorf("the round has waited for the unreachable member: %v", views[1].Err)
	}
}
