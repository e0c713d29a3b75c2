//go:build linux || darwin || freebsd

package server_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
)

// deleteFiles deletes a directory below that of the cluster, while a server may be writing to it.
func (c *cluster) deleteFiles(path string) {
	c.t.Helper()
	c.until(path+" is deleted", func() bool { return os.RemoveAll(filepath.Join(c.dir, path)) == nil })
}

func (c *cluster) awaitDeletion(id raft.NodeID) {
	c.t.Helper()
	c.until(id.String()+" reports the deletion", func() bool {
		a := c.ask(id, "GET", "/readyz", "")
		return a.status == http.StatusServiceUnavailable && strings.Contains(a.body, "were deleted")
	})
	if a := c.ask(id, "GET", "/healthz", ""); a.status != http.StatusOK {
		c.t.Errorf("/healthz of %v returns %d %s", id, a.status, a.body)
	}
	if got := c.metric(id, "log_deleted"); got != "1" {
		c.t.Errorf("raftarium_log_deleted of %v is %s", id, got)
	}
}

func TestAFollowerReportsTheDeletedLogOfAQuiescentGroup(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var log logLines
	c := newCluster(t, 2, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.Groups, cfg.Raft.QuiesceAfter = []string{"orders"}, 200*raft.Millisecond
		cfg.Log = slog.New(slog.NewTextHandler(&log, nil))
	})
	c.until("the group is quiescent", func() bool {
		return strings.Contains(c.ask(2, "GET", "/metrics", "").body, `raftarium_resting{group="orders"} 1`)
	})

	c.deleteFiles("S2/groups/orders/log")
	c.awaitDeletion(2)
	if !log.has("level=ERROR", "the log files were deleted", "group=orders", "node=S2") {
		t.Error("the deletion was not logged")
	}
	if got := c.metric(1, "log_deleted"); got != "0" {
		t.Errorf("raftarium_log_deleted of the intact server is %s", got)
	}
}

func TestServersWithDeletedDirectoriesRefuseWritesAndAreBackedUpAfterAnElection(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 3, func(cfg *server.Config) { cfg.SnapshotEvery = 10 })
	keys := 0
	put := func() {
		keys++
		c.must(1, "PUT", fmt.Sprint("/v1/kv/key", keys), "value")
	}
	for id := range c.servers {
		c.until("there is a snapshot", func() bool {
			put()
			return c.servers[id].Status().Snapshot.Index > 0
		})
	}
	for id := range c.servers {
		c.until("all writes are applied", func() bool {
			return c.servers[id].Status().Applied >= c.servers[1].Status().Applied
		})
	}

	for id := range c.servers {
		c.deleteFiles(id.String())
		c.awaitDeletion(id)
	}
	c.until("writes are refused", func() bool {
		a := c.ask(c.leader(), "PUT", "/v1/kv/key1", "value")
		if a.status == http.StatusOK {
			t.Fatal("a write was acknowledged, although no server can keep it")
		}
		p := a.problem(t)
		return p.Why == "logDeleted" && p.Outcome == "refused"
	})
	c.shutdown(c.leader())

	r := restored(t, c.must(c.leader(), "GET", "/v1/backup", "").body, 1, nil)
	if got := len(r.values()); got != keys {
		t.Errorf("the restored cluster has %d of %d keys", got, keys)
	}
}

func TestTheLastProcessWithTheDataSendsItsDeletedSnapshot(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 2, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.SnapshotEvery, cfg.Raft.Trailing = 10, 1
	})
	c.until("the log is compacted", func() bool {
		c.must(1, "PUT", "/v1/kv/x", "1")
		return c.servers[1].Status().Base.Index > 0
	})

	c.deleteFiles("S1")
	c.awaitDeletion(1)
	c.loseData(2)
	c.start(2)
	c.wantEverywhere("/v1/kv/x", "1")
	if r := restored(t, c.must(1, "GET", "/v1/backup", "").body, 1, nil); len(r.values()) != 1 {
		t.Errorf("the restored cluster has %v", r.values())
	}
}

func TestAnIntactMajorityTakesOverFromALeaderWithADeletedDirectory(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var log logLines
	c := newCluster(t, 3, func(cfg *server.Config) {
		cfg.SnapshotEvery, cfg.Log = 10, slog.New(slog.NewTextHandler(&log, nil))
	})
	deleted := c.leader()
	c.deleteFiles(deleted.String())
	c.awaitDeletion(deleted)

	c.until("a snapshot fails, and another server leads", func() bool {
		c.must(deleted, "PUT", "/v1/kv/x", "1")
		return log.has("could not save a snapshot, because the data directory was deleted") &&
			c.leader() != deleted
	})
	c.must(deleted, "PUT", "/v1/kv/x", "2")
	c.wantEverywhere("/v1/kv/x", "2")
}

func TestALedgerOfSeveralDeletedSegmentsIsBackedUp(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	// This retention results in segments of 1 MiB.
	ledger := func(cfg *server.Config) { cfg.Machine, cfg.RetainBytes = "ledger", 8<<20 }
	c := newCluster(t, 1, ledger)
	bodies := map[uint64]string{}
	appendBodies := func() {
		for range 5 {
			body := strings.Repeat(fmt.Sprint(len(bodies)), 500_000)
			bodies[indexOf(t, c.must(1, "POST", "/v1/ledger", body))] = body
		}
	}
	appendBodies()
	if segments, err := os.ReadDir(filepath.Join(c.dir, "S1", "log")); len(segments) < 2 {
		t.Fatalf("the segments are %v: %v", segments, err)
	}

	c.deleteFiles("S1")
	// No poll has to find the deletion first, because the write's own fsync does.
	if a := c.ask(1, "POST", "/v1/ledger", "late"); a.problem(t).Why != "logDeleted" {
		t.Errorf("an append directly after the deletion returns %d %s", a.status, a.body)
	}
	c.awaitDeletion(1)

	r := restored(t, c.must(1, "GET", "/v1/backup", "").body, 1, ledger)
	for index, body := range bodies {
		if r.must(1, "GET", fmt.Sprint("/v1/ledger/", index), "").body != body {
			t.Errorf("entry %d has changed", index)
		}
	}
}

func TestACustomStoreIsNotWatchedForDeletion(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) {
		id := store.Identity{Cluster: cfg.Cluster, Node: cfg.ID}
		file, err := store.OpenFile(filepath.Join(filepath.Dir(cfg.Dir), "custom"), id, store.OS())
		if err != nil {
			t.Fatal(err)
		}
		cfg.CustomStore, cfg.SnapshotEvery = file, 10
	})
	c.must(1, "PUT", "/v1/kv/x", "1")

	// A watched store would survive the snapshot.
	c.deleteFiles("custom")
	c.until("the store's error stops the server", func() bool {
		c.ask(1, "PUT", "/v1/kv/x", "2")
		return c.ask(1, "GET", "/healthz", "").status != http.StatusOK
	})
	if got := c.metric(1, "log_deleted"); got != "0" {
		t.Errorf("raftarium_log_deleted is %s", got)
	}
}
