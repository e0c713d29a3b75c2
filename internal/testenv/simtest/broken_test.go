package simtest_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/simtest"
)

// A store that does not sync is found: else a run without a finding would say nothing.
func TestBrokenIsFound(t *testing.T) {
	for seed := uint64(1); seed < 200; seed++ {
		_, err := simtest.Run(simtest.Plan{Seed: seed, Span: span, Unsynced: true})
		if err != nil && strings.Contains(err.Error(), "came back with") {
			t.Logf("seed %d: %v", seed, err)
			return
		}
	}
	t.Error("no seed has shown it")
}
