package server

import (
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
)

func TestReplicationIsLazyByDefault(t *testing.T) {
	fast := raft.DefaultConfig()
	fast.Heartbeat = 2000
	for name, c := range map[string]struct {
		given raft.Config
		eager bool
		want  raft.Time
	}{
		"default":         {raft.Config{}, false, 5000},
		"given":           {raft.Config{LazyInterval: 1000}, false, 1000},
		"fast heartbeats": {fast, false, 2000},
		"eager":           {raft.Config{LazyInterval: 1000}, true, 0},
	} {
		cfg, err := Config{ID: 1, Members: map[raft.NodeID]string{1: "127.0.0.1:7001"},
			Cluster: uuid.New(), Secret: "a secret", Store: "memory", Raft: c.given,
			EagerReplication: c.eager}.complete()
		if err != nil || cfg.Raft.LazyInterval != c.want {
			t.Errorf("%s: LazyInterval is %d us, want %d: %v", name, cfg.Raft.LazyInterval, c.want, err)
		}
	}
}
