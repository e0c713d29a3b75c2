package simtest_test

import (
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/simtest"
	"github.com/raftarium/raftarium/raft"
)

const span = 10 * raft.Second

// TestClusters runs clusters on file stores whose disks fail. SEED=n repeats one; FOR=n (make
// simtest) goes on for so many seconds.
func TestClusters(t *testing.T) {
	from, count, end := uint64(1), testenv.Size[uint64](400, 40), time.Time{}
	if s, err := strconv.ParseUint(os.Getenv("SEED"), 10, 64); err == nil {
		from, count = s, 1
	}
	if s, err := strconv.Atoi(os.Getenv("FOR")); err == nil {
		count, end = 1<<62, time.Now().Add(time.Duration(s)*time.Second)
	}
	var sum simtest.Result
	seed := from
	for ; seed < from+count && (end.IsZero() || time.Now().Before(end)); seed++ {
		r, err := simtest.Run(simtest.Plan{Seed: seed, Span: span})
		if err != nil {
			t.Errorf("seed %d: %v\nSEED=%d go test -count=1 -run TestClusters -v ./internal/testenv/simtest",
				seed, err, seed)
		}
		sum.Add(r)
	}
	t.Logf("%d seeds from %d: %v", seed-from, from, sum)
}

// A run is a function of its plan, so that a seed repeats what it has found.
func TestSameSeedSameRun(t *testing.T) {
	for seed := range uint64(5) {
		a, _ := simtest.Run(simtest.Plan{Seed: seed, Span: span})
		b, _ := simtest.Run(simtest.Plan{Seed: seed, Span: span})
		if a != b {
			t.Errorf("seed %d: first %v\nthen %v", seed, a, b)
		}
	}
}
