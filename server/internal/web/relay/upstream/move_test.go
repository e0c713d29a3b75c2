package upstream

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/server/internal/admin/remote"
)

func TestAViewerMovesOnlyAfterOneServerHasStayedBetter(t *testing.T) {
	equal, second, third := remote.Ranks{1: 2, 2: 2, 3: 2}, remote.Ranks{1: 2, 2: 3}, remote.Ranks{1: 2, 3: 3}
	var m mover
	start := time.Now()
	rounds := []remote.Ranks{equal, equal, equal, second, second, equal, second, third, third, third}
	for i, ranks := range rounds {
		err := m.decide(1, round{begun: start.Add(time.Duration(i) * moveDelay / 2), ranks: ranks})
		if moved := err == remote.ErrMove; moved != (i == len(rounds)-1) {
			t.Fatalf("round %d: %v", i, err)
		}
	}

	m.observe(1, nil) // S3 has not delivered the stream
	for i := range 3 {
		if err := m.decide(1, round{begun: start.Add(time.Duration(i) * moveDelay), ranks: third}); err != nil {
			t.Fatalf("during the backoff: %v", err)
		}
	}
}
