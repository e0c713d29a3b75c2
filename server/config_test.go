package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

func TestReplicationIsLazyOnlyOnRequest(t *testing.T) {
	fast := raft.DefaultConfig()
	fast.Heartbeat = 2000
	for name, c := range map[string]struct {
		given       raft.Config
		lazy, eager bool
		want        raft.Time
	}{
		"default":         {raft.Config{}, false, false, 0},
		"lazy":            {raft.Config{}, true, false, 5000},
		"given":           {raft.Config{LazyInterval: 1000}, false, false, 1000},
		"fast heartbeats": {fast, true, false, 2000},
		"eager":           {raft.Config{LazyInterval: 1000}, true, true, 0},
	} {
		cfg, err := Config{ID: 1, Members: map[raft.NodeID]string{1: "127.0.0.1:7001"},
			Cluster: uuid.New(), Secret: "a secret", Store: "memory", Raft: c.given,
			LazyReplication: c.lazy, EagerReplication: c.eager}.complete()
		if err != nil || cfg.Raft.LazyInterval != c.want {
			t.Errorf("%s: LazyInterval is %d us, want %d: %v", name, cfg.Raft.LazyInterval, c.want, err)
		}
	}
}

func TestTheMemoryStoreRefusesOnlyADirectoryWithAServersData(t *testing.T) {
	cluster, used, unrelated := uuid.New(), t.TempDir(), t.TempDir()
	f, err := store.OpenFile(used, store.Identity{Cluster: cluster, Node: 1}, store.OS())
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := os.MkdirAll(filepath.Join(unrelated, "log", "app"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{used, unrelated, "", t.TempDir(), filepath.Join(unrelated, "missing"), os.DevNull} {
		_, err := Config{ID: 1, Members: map[raft.NodeID]string{1: "127.0.0.1:7001"},
			Cluster: cluster, Secret: "a secret", Store: "memory", Dir: dir}.complete()
		if (err != nil) != (dir == used) || err != nil && !strings.Contains(err.Error(), used+" holds") {
			t.Errorf("Dir %q: got the error %v", dir, err)
		}
	}
}
