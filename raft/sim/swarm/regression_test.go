package swarm_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/sim/swarm"
)

func TestSeedsThatWereOnceMisjudgedPass(t *testing.T) {
	for seed, what := range map[uint64]string{
		75105: "an overloaded leader answers the final write only after many retries",
		93553: "a leader quiesces without a follower that it has removed",
	} {
		res, err := swarm.RunConfig(sim.SwarmWithin(5, seed, sim.SwarmSpan))
		if err != nil || res.Verdict != swarm.Fine {
			t.Errorf("seed %d, in which %s: %+v, %v", seed, what, res, err)
		}
	}
}
