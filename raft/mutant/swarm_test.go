package mutant_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/runs/swarm"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
)

// These bugs once existed in the real server. The ordinary randomized tests (the swarm) must find
// them without any settings tailored to the bug.
func TestTheSwarmFindsTheBugsOfTheServer(t *testing.T) {
	testenv.Slow(t)
	const seeds = 1000
	for _, name := range []string{"late-heartbeat-wakes", "idle-ledger-keeps-all"} {
		m, _ := mutant.Named(name)
		found := false
		for seed := uint64(1); seed <= seeds && !found; seed++ {
			cfg := sim.Swarm(seed, sim.SwarmSpan)
			if cfg.Raft.QuiesceAfter == 0 {
				continue // neither bug can occur with these settings
			}
			m.Break(&cfg)
			result, err := swarm.RunConfig(cfg)
			if err != nil {
				t.Fatal(err)
			}
			if found = result.Check == m.Catches[0]; found {
				t.Logf("%s: seed %d: %s", name, seed, result.Text)
			}
		}
		if !found {
			t.Errorf("%s is not found in %d seeds", name, seeds)
		}
	}
}
