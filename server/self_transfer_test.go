package server_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
)

func TestATransferToTheLeaderNeedsAQuorum(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, fixedLeader)
	c.leader()
	for id := range c.servers {
		c.must(id, "POST", "/v1/admin/transfer", `{"node":1}`, "Authorization", "Bearer a token")
	}
	c.shutdown(2)
	c.shutdown(3)
	cl, err := client.New([]string{c.members[1]}, client.Options{Token: "a token"})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if _, err := cl.TransferLeadership(ctx, 1); err == nil {
		t.Error("an isolated leader confirmed the transfer")
	}
}

func TestAnIsolatedLeaderRefusesATransferToItself(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.Raft.CheckQuorum, cfg.AllowFaults = true, true
	})
	c.cut(c.leader(), `{"to":[2,3]}`)
	if a := c.admin(1, "transfer", `{"node":1}`); a.status != http.StatusServiceUnavailable {
		t.Errorf("%d %s", a.status, a.body)
	}
}
