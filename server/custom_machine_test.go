package server_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
)

// A custom handler can call Propose and Read on any server, not only on the leader.
func TestEachServerProposesAndReads(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, fixedLeader)
	c.leader()
	ctx := context.Background()
	for id := range c.members {
		key := "written at " + id.String()
		put := machine.Command{Op: machine.OpPut, Key: key, Value: fmt.Sprint(id)}
		place, _, err := c.servers[id].Propose(ctx, put.Encode())
		if err != nil || place.Index == 0 || place.Term == 0 {
			t.Fatalf("%v proposes, and gets %+v, %v", id, place, err)
		}
		get := machine.Command{Op: machine.OpGet, Key: key}
		for other := range c.members {
			_, out, err := c.servers[other].Read(ctx, get.Encode())
			if err != nil {
				t.Fatalf("%v reads what %v wrote: %v", other, id, err)
			}
			if got, err := machine.DecodeResult(out); err != nil || got.Value != fmt.Sprint(id) {
				t.Errorf("%v reads %+v, %v; want %v", other, got, err, id)
			}
		}
	}
}

func TestAProposalWithoutALeaderIsRefused(t *testing.T) {
	t.Parallel()
	// Use Config.Timeout to limit the wait for a leader. A context deadline could expire before the
	// server has seen the proposal, which would make the outcome unknown.
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.Timeout = 50 * time.Millisecond })
	leader := c.leader()
	for id := range c.members {
		if id != leader {
			c.shutdown(id)
		}
	}
	c.until("the leader steps down", func() bool { return c.servers[leader].Status().Leader == 0 })
	_, _, err := c.servers[leader].Propose(t.Context(), []byte("x"))
	var p *server.Problem
	if !errors.As(err, &p) || p.Status != http.StatusServiceUnavailable || !p.Retry {
		t.Errorf("the error is %+v, want 503 that may be repeated", err)
	}
}
