package session

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/runner/target"
)

func TestSeedsThatFailedBeforeRunFirst(t *testing.T) {
	for _, c := range []struct {
		options Options
		want    []uint64
	}{
		{Options{Seeds: 3, ShardCount: 1}, []uint64{9, 1, 2, 3}},
		{Options{Seeds: 6, ShardIndex: 1, ShardCount: 3}, []uint64{9, 2, 5}},
		{Options{OneSeed: true, Seed: 7, ShardCount: 1}, []uint64{7}},
	} {
		next := (&session{Options: &c.options, failing: []uint64{9}}).nextSeed()
		var got []uint64
		for seed, ok := next(); ok; seed, ok = next() {
			got = append(got, seed)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("got %v, want %v", got, c.want)
		}
	}
}

func TestTheRepeatCommandCanBePastedIntoAShell(t *testing.T) {
	s := session{Options: &Options{Target: target.Target{Command: []string{"node", "my raft.js"}}}}
	s.Target.Env = []string{"A=b c"}
	if got := s.repeatCommand(7); got != "raftarium lab --seed 7 --env 'A=b c' -- node 'my raft.js'" {
		t.Errorf("got %s", got)
	}
}
