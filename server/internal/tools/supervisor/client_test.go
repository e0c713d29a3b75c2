package supervisor

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/ports"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/hub"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

func TestTheGoClientAdministersALocalCluster(t *testing.T) {
	p, ctx := run(t, t.TempDir(), "--nodes", "3", "--restart", "never"), t.Context()
	token, err := os.ReadFile(filepath.Join(p.dir, "token"))
	if err != nil {
		t.Fatal(err)
	}
	c, err := client.New([]string{p.addr}, client.Options{Token: strings.TrimSpace(string(token))})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.AddMember(ctx, 4, p.addr); !errors.As(err, new(*client.RefusedError)) ||
		!strings.Contains(err.Error(), "empty address") {
		t.Errorf("adding a server with an address: %v", err)
	}
	if err := errors.Join(c.AddMember(ctx, 4, ""), c.AddMember(ctx, 4, "")); err != nil {
		t.Fatal(err)
	}
	if leader, err := c.TransferLeadership(ctx, 4); leader != 4 || err != nil {
		t.Fatalf("the transfer returned %v, %v", leader, err)
	}
	sigkill(t, p.child(4))
	if err := c.RemoveMember(ctx, 4); err != nil {
		t.Fatalf("removing a leader that has just been killed: %v", err)
	}
	members, err := c.Members(ctx)
	if err != nil || len(members) != 3 || members[2].ID != 3 {
		t.Errorf("the members are %v, %v", members, err)
	}
}

func TestAChangeIsNotRefusedIfTheLeaderMayHaveReceivedIt(t *testing.T) {
	killed := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		panic(http.ErrAbortHandler)
	}))
	defer killed.Close()
	s := &Supervisor{cluster: cluster{Nodes: 2}, asker: killed.Client()}
	s.roster = &roster{held: s.cluster, addresses: map[raft.NodeID]string{
		1: killed.Listener.Addr().String(), 2: ports.MustReserve(t, 1)[0]}}
	for id, want := range map[raft.NodeID]int{1: http.StatusGatewayTimeout,
		2: http.StatusServiceUnavailable} {
		err := s.sender().PostToLeader(t.Context(), id, "/v1/admin/change", nil)
		if p, ok := errors.AsType[*respond.Problem](err); !ok || p.Status != want {
			t.Errorf("%v: got %#v, want status %d", id, err, want)
		}
	}
}

func TestAChangeWithoutALeaderMayBeRetried(t *testing.T) {
	s := &Supervisor{hub: hub.New(hub.Config{})}
	defer s.hub.Close()
	err := s.tryChange(t.Context(), raft.Change{Remove: []raft.NodeID{2}}, byAdmin)
	if p, ok := errors.AsType[*respond.Problem](err); !ok ||
		p.Status != http.StatusServiceUnavailable || !p.Retry {
		t.Errorf("got %#v, want status 503 and a retry", err)
	}
}

func TestTheEntryChecksWritesAsAServerDoes(t *testing.T) {
	p := run(t, t.TempDir(), "--nodes", "1", "--groups", "orders")
	token, err := os.ReadFile(filepath.Join(p.dir, "token"))
	if err != nil {
		t.Fatal(err)
	}
	until(t, "the group has a leader", func() bool {
		status, _, _ := p.do("PUT", "/v1/groups/orders/kv/k", "v")
		return status == 200
	})

	value := strings.Repeat("v", 600<<10)
	batch := `{"writes":[{"key":"a","value":"` + value + `"},{"key":"b","value":"` + value + `"}]}`
	for _, c := range []struct {
		target, body string
		status       int
		says         string
	}{
		{"POST /v1/groups/orders/kv", batch, 200, "index"},
		{"POST /v1/groups/first/kv", batch, 200, "index"},
		{"POST /v1/kv", batch + strings.Repeat(" ", 3<<20), 413, "4194304 bytes"},
		{"PUT /v1/groups/orders/kv/kv", value + value, 413, "1048576 bytes"},
		{"PUT /v1/kv/k?overwrite=false", "", 400, "not supported"},
		{"PUT /v1/kv/k?a=1;b", "", 400, "malformed"},
		{"POST /v1/admin/wipe?dry-run", `{"node":1}`, 400, "not supported"},
		{"POST /v1/admin/transfer?brief", `{"node":1}`, 400, "not supported"},
		{"POST /v1/admin/change?dry-run", `{"learn":[2]}`, 400, "not supported"},
	} {
		method, path, _ := strings.Cut(c.target, " ")
		status, body, _ := p.do(method, path, c.body, "Authorization",
			"Bearer "+strings.TrimSpace(string(token)))
		if status != c.status || !strings.Contains(body, c.says) {
			t.Errorf("%s: %d %s", c.target, status, body)
		}
	}
}
