package swarmrun

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/runs/swarm"
)

func TestSeedsOfAShard(t *testing.T) {
	p := pool{options: Options{From: 40, Seeds: 10, Shard: 1, Shards: 3}, next: 41}
	var seeds []uint64
	for seed, ok := p.nextSeed(); ok; seed, ok = p.nextSeed() {
		seeds = append(seeds, seed)
	}
	if want := []uint64{41, 44, 47}; !slices.Equal(seeds, want) {
		t.Errorf("the seeds are %v, want %v", seeds, want)
	}
}

func TestNoSeedStartsAfterTheTimeLimit(t *testing.T) {
	for elapsed, want := range map[time.Duration]bool{0: true, time.Hour: false} {
		p := pool{options: Options{Duration: time.Hour}, started: time.Now().Add(-elapsed)}
		if _, ok := p.nextSeed(); ok != want {
			t.Errorf("a seed starts after %v: %t, want %t", elapsed, ok, want)
		}
	}
}

func TestAnErrorFromReportStopsThePool(t *testing.T) {
	closed := errors.New("the output is closed")
	p := pool{totals: Totals{Verdicts: map[string]int{}},
		report: func(*Failure) error { return closed }}
	p.record(&swarm.Result{Verdict: swarm.Unsafe}, &Failure{}, nil)
	if _, ok := p.nextSeed(); ok || !errors.Is(p.err, closed) || p.totals.Failed != 1 {
		t.Errorf("another seed: %t; error: %v; totals: %+v", ok, p.err, p.totals)
	}
}
