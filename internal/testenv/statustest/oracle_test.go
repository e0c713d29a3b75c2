package statustest

import (
	"cmp"
	"flag"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

var (
	moments = flag.Uint64("moments", 0,
		"number of random moments; 0 means 5,000, or 500 with -short")
	firstSeed = flag.Uint64("first-seed", 0, "seed of the first random run")
)

func TestStatementsAreTrueInRandomRuns(t *testing.T) {
	for run := range cmp.Or(*moments, testenv.Size[uint64](5000, 500)) / MomentsPerRun {
		seed := *firstSeed + run
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			CheckRun(t, seed, nil)
		})
	}
}

// These runs have found false statements, and are beyond the seeds that the sweep usually reaches.
func TestStatementsAreTrueInRareRuns(t *testing.T) {
	t.Parallel()
	for _, seed := range []uint64{
		303,        // a handover with manual elections
		329,        // a removed server deposes the leader while a request waits
		452,        // a write is applied twice before it is confirmed
		1370, 1985, // logs conflict among compacted entries
		1116, 1249, // a learner is about to become a voter in a partition
		2234,     // the only server that reaches a majority has an outdated log
		116, 171, // a log is shorter after a repair than the entries that were removed
		117, 129, // a restarted server has no commit to relearn
	} {
		CheckRun(t, seed, nil)
	}
}

func TestEveryKindHasACheck(t *testing.T) {
	for _, k := range Unchecked() {
		t.Errorf("the kind %s has no check; add one to internal/testenv/statustest/check_*.go, or to "+
			"faults.go there if only real servers can produce it", k.Name())
	}
}
