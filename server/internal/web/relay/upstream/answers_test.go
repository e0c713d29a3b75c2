package upstream

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/admin/remote"
)

func TestResponsesFromBeforeTheSilenceDoNotCount(t *testing.T) {
	p := &picture{complete: true, state: trace.State{Nodes: []trace.NodeState{{ID: 1, Known: true, Silent: true}}}}
	absent, now := absences{}, time.Now()
	for _, minutes := range []time.Duration{-2, -1, 1, 1, 2} {
		changes := absent.update(p, round{begun: now.Add(minutes * time.Minute), ranks: remote.Ranks{1: 1}})
		if (len(changes) > 0) != (minutes == 2) {
			t.Errorf("after the round of minute %d: %v", minutes, changes)
		}
	}
}
