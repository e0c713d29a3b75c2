//go:build !js

package etcdengine

import (
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/sequencetest"
	"github.com/raftarium/raftarium/internal/testenv/statustest"
	"github.com/raftarium/raftarium/raft/sim"
)

func TestSequenceDiagramsAreTrue(t *testing.T) {
	for seed := range testenv.Size[uint64](100, 3) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			run := statustest.NewRun(t, seed, func(cfg *sim.Config) {
				cfg.Engine, cfg.EngineName = New, Name
			})
			v := sequencetest.NewVisitor(t, run)
			for range run.Moments(v) {
			}
			if err := v.CheckLevels(); err != nil {
				t.Errorf("seed %d: %v", seed, err)
			}
		})
	}
}
