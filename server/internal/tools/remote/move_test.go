package remote

import (
	"testing"
	"time"
)

func TestAViewerMovesOnlyAfterOneServerHasStayedBetter(t *testing.T) {
	equal, second, third := Ranks{1: 2, 2: 2, 3: 2}, Ranks{1: 2, 2: 3}, Ranks{1: 2, 3: 3}
	var m Mover
	start := time.Now()
	rounds := []Ranks{equal, equal, equal, second, second, equal, second, third, third, third}
	for i, ranks := range rounds {
		err := m.Decide(1, Ranking{Begun: start.Add(time.Duration(i) * moveDelay / 2), Ranks: ranks})
		if moved := err == ErrMove; moved != (i == len(rounds)-1) {
			t.Fatalf("round %d: %v", i, err)
		}
	}

	m.Observe(1, nil) // S3 has not delivered the stream
	for i := range 3 {
		if err := m.Decide(1, Ranking{Begun: start.Add(time.Duration(i) * moveDelay), Ranks: third}); err != nil {
			t.Fatalf("during the backoff: %v", err)
		}
	}
}
