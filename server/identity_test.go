package server_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

func TestARequestForAnotherClusterIsRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.Groups = []string{"a"} })
	for prefix, id := range map[string]uuid.UUID{"/v1": c.uuid,
		"/v1/groups/a": catalog.ID(c.uuid, "a")} {
		a := c.must(1, "PUT", prefix+"/kv/x", "1", wire.HeaderCluster, strings.ToUpper(id.String()))
		if got := a.header.Get(wire.HeaderCluster); got != id.String() {
			t.Errorf("%s responds as the cluster %q, want %v", prefix, got, id)
		}
		for _, request := range []string{"PUT /kv/x", "DELETE /kv/x", "GET /kv/x?stale", "POST /kv",
			"GET /pipe", "GET /watch?key=x", "GET /backup", "POST /admin/transfer"} {
			method, path, _ := strings.Cut(request, " ")
			a := c.ask(1, method, prefix+path, "", wire.HeaderCluster, uuid.NewString())
			if p := a.problem(t); a.status != http.StatusConflict || p.Outcome != "refused" ||
				p.Why != wire.WhyWrongCluster {
				t.Errorf("%s %s%s: %d %s", method, prefix, path, a.status, a.body)
			}
		}
		if a := c.ask(1, "PUT", prefix+"/kv/x", "2", wire.HeaderCluster, "main"); a.status != 400 {
			t.Errorf("a cluster that is no UUID: %d %s", a.status, a.body)
		}
		if got := c.must(1, "GET", prefix+"/kv/x", "").body; got != "1" {
			t.Errorf("the key of %s has %q", prefix, got)
		}
	}
}
