package etcdengine

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// TestCandidatesSayWhy checks the reasons reported for becoming a candidate. WhyHigherTerm must not
// occur, because seeing a higher term makes a node a follower.
func TestCandidatesSayWhy(t *testing.T) {
	seen := map[raft.Reason]int{}
	for seed := uint64(1); seed <= 20; seed++ {
		c, err := sim.New(swarmOf(seed, noFault))
		if err != nil {
			t.Fatal(err)
		}
		for reached := raft.Time(-1); reached < 8*raft.Second; {
			var events []trace.Event
			if events, reached, err = c.Next(8*raft.Second, nil); err != nil {
				t.Fatal(err)
			}
			for _, ev := range events {
				if b, ok := ev.Body.(trace.Decided); ok && b.Note.Kind == raft.NoteBecameCandidate {
					seen[b.Note.Why]++
				}
			}
		}
	}
	for _, why := range []raft.Reason{raft.WhyPreVoteWon, raft.WhyElectionTimeout, raft.WhyTransfer} {
		if seen[why] == 0 {
			t.Errorf("no server became a candidate because of %v", why)
		}
	}
	if n := seen[raft.WhyHigherTerm]; n > 0 {
		t.Errorf("%d became candidates because of a higher term", n)
	}
}
