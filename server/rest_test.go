package server_test

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

// rests waits until all servers rest.
func (c *cluster) rests(name string) {
	c.t.Helper()
	for id := range c.servers {
		c.until(fmt.Sprint(id, " rests"), func() bool { return c.metric(id, name) == "1" })
	}
}

// TestAClusterRestsUntilItIsNeeded leaves three servers alone, and then needs them again.
func TestAClusterRestsUntilItIsNeeded(t *testing.T) {
	t.Parallel()
	const resting = "resting"
	c := newCluster(t, 3, func(cfg *server.Config) {
		// No election may happen, also when other tests hold up the processors or the disk.
		cfg.Raft.ElectionMin, cfg.Raft.ElectionMax = raft.Second, 2*raft.Second
		cfg.Log = slog.With("test", t.Name()) // it has the reason if one does
	})
	leader := c.leader()
	c.must(leader, "PUT", "/v1/kv/x", "1")
	term := c.metric(leader, "term")
	c.rests(resting)
	for id := range c.servers {
		if a := c.must(id, "GET", "/v1/kv/x", ""); a.body != "1" {
			t.Errorf("%v answers %+v", id, a)
		}
		c.rests(resting)
	}
	c.must(c.follower(), "PUT", "/v1/kv/x", "2")
	c.rests(resting)
	for id := range c.servers {
		if now := c.metric(id, "term"); now != term {
			t.Errorf("%v is in term %s, and the leader of term %s was always there", id, now, term)
		}
	}
	c.shutdown(leader)
	c.until("another server leads", func() bool { return c.leader() != leader })
	for id := range c.servers {
		if c.metric(id, resting) != "0" {
			t.Errorf("%v rests while a member is down", id)
		}
	}
	c.start(leader)
	c.rests(resting)
}

// TestServersWithLeasesDoNotRest holds that a lease never outlasts its time because the clock of
// its leader stood still.
func TestServersWithLeasesDoNotRest(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.Raft.LeaseReads = true })
	plain := newCluster(t, 1, nil)
	plain.rests("resting")
	if c.metric(1, "resting") != "0" {
		t.Error("it rests")
	}
}

// TestARestMayBeAgreedOnSlowly has servers between which an answer takes most of the time between
// two heartbeats.
func TestARestMayBeAgreedOnSlowly(t *testing.T) {
	t.Parallel()
	c, wires := behindWires(t, 3, func(*server.Config) {})
	c.leader()
	for _, w := range wires {
		w.delay.Store(int64(15 * time.Millisecond))
	}
	c.rests("resting")
}
