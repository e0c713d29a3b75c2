package server_test

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
)

const (
	oldValue  = "an-old-value-0123456789"
	newValue  = "a-new-value-9876543210"
	readToken = "a-token-that-only-reads"
)

func writeCredential(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

// The secret is changed on one server at a time. After each step, servers with different secrets
// must still forward writes to each other, and a restarted server must be able to reconnect.
func TestTheSecretIsRotatedInAnyOrder(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	dir := t.TempDir()
	file := func(id raft.NodeID) string { return filepath.Join(dir, id.String()) }
	for id := raft.NodeID(1); id <= 3; id++ {
		writeCredential(t, file(id), oldValue)
	}
	c := newCluster(t, 3, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.Secret, cfg.SecretFile = "", file(cfg.ID)
	})
	c.leader()
	for _, id := range []raft.NodeID{2, 1, 3} {
		writeCredential(t, file(id), newValue)
		if err := c.servers[id].Reload(); err != nil {
			t.Fatal(err)
		}
		if got := c.servers[id].Secrets(); !slices.Equal(got, []string{newValue, oldValue}) {
			t.Fatalf("%v has the secrets %q", id, got)
		}
		c.shutdown(3)
		c.start(3)
		c.leader()
		for via := range c.members {
			c.must(via, "PUT", "/v1/kv/x", strings.Repeat("x", 100_000))
			c.throughPipe(via)
		}
	}
}

func TestARetiredTokenLosesItsOpenPipe(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	writeCredential(t, file, oldValue)
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.TokenFile, cfg.RotationGrace = file, time.Millisecond
	})
	c.leader()
	dial := func(token string) (*multiplex.Conn, error) {
		return multiplex.Dial(t.Context(), c.api.HTTP, "http://"+c.members[1]+multiplex.Path,
			http.Header{"Authorization": {"Bearer " + token}, "X-Forwarded-For": {"192.0.2.1"}})
	}
	retired, err := dial(oldValue)
	if err != nil {
		t.Fatal(err)
	}
	writeCredential(t, file, newValue)
	current, err := dial(newValue) // the new token works without waiting for the next poll
	if err != nil {
		t.Fatal(err)
	}
	defer current.Close(errors.New("the test is over"))
	c.until("the old pipe is closed", func() bool { return retired.Err() != nil })
	if _, err := dial(oldValue); err == nil || !strings.Contains(err.Error(), "401") {
		t.Errorf("the old token: %v", err)
	}
	if err := current.Err(); err != nil {
		t.Errorf("the new pipe was closed: %v", err)
	}
}

func TestTheReadOnlyTokenOnlyReads(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.ReadToken, cfg.Groups, cfg.AllowFaults = readToken, []string{"other"}, true
	})
	c.must(1, "PUT", "/v1/kv/x", "1")
	c.must(1, "PUT", "/v1/groups/other/kv/x", "1")
	// a local client, and a remote client behind a proxy
	for _, from := range []string{"", "192.0.2.1"} {
		header := []string{"Authorization", "Bearer " + readToken, "X-Forwarded-For", from}
		for _, path := range []string{"/v1/kv/x", "/v1/kv", "/v1/status", "/v1/groups", "/metrics",
			"/v1/groups/other/kv/x"} {
			c.must(1, "GET", path, "", header...)
		}
		for _, request := range []string{"PUT /v1/kv/x", "DELETE /v1/kv/x", "PATCH /v1/kv/x",
			"POST /v1/kv", "POST /v1/ledger", "POST /v1/call/echo", "GET /v1/pipe",
			"GET /v1/backup",
			"POST /v1/groups", "PUT /v1/groups/other/kv/x", "GET /v1/groups/other/pipe",
			"GET /v1/groups/other/backup", "POST /v1/admin/transfer", "POST /v1/admin/change",
			"POST /v1/admin/cut", "GET /debug/pprof/"} {
			method, path, _ := strings.Cut(request, " ")
			if a := c.ask(1, method, path, "", header...); a.status != http.StatusForbidden ||
				!strings.Contains(a.body, "read-only") {
				t.Errorf("%s: %d %s", request, a.status, a.body)
			}
		}
		if a := c.ask(1, "GET", "/v1/peer?from=2", "", header...); a.status != 401 {
			t.Errorf("as a member: %d %s", a.status, a.body)
		}
	}
	reader, err := client.New([]string{c.members[1]}, client.Options{Token: readToken})
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	var refused *client.RefusedError
	if _, err := reader.Put(t.Context(), "x", []byte("2")); !errors.As(err, &refused) ||
		refused.Status != http.StatusForbidden {
		t.Errorf("a write of the Go client: %v", err)
	}
	if value, _, err := reader.Get(t.Context(), "x"); err != nil || string(value) != "1" {
		t.Errorf("a read of the Go client: %q, %v", value, err)
	}
}
