package server

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
)

func TestRaftSettingsApplyWithoutAnElectionTimeout(t *testing.T) {
	c := Config{ID: 1, Members: map[raft.NodeID]string{1: "127.0.0.1:7001"}, Cluster: uuid.New(),
		Secret: "a secret", Store: "memory",
		Raft: raft.Config{Trailing: 5000, CatchUpBytes: 1, Heartbeat: 10 * raft.Millisecond}}
	completed, err := c.complete()
	r := completed.Raft
	if err != nil || r.Trailing != 5000 || r.CatchUpBytes != 1 || r.Heartbeat != 10*raft.Millisecond ||
		r.MaxBatch != raft.DefaultConfig().MaxBatch || !r.PreVote {
		t.Errorf("got %+v, %v", r, err)
	}

	c.Raft.Heartbeat = raft.Second
	if _, err := c.complete(); err == nil || !strings.Contains(err.Error(), "Heartbeat 1000000 us") {
		t.Errorf("a heartbeat that does not fit the default election timeout: %v", err)
	}
}
