//go:build !js

package etcdengine

import (
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/statustest"
	"github.com/raftarium/raftarium/raft/sim"
)

// The page makes the same statements about etcd's library as about our own core.
func TestStatementsAreTrue(t *testing.T) {
	testenv.Slow(t)
	for seed := range testenv.Size[uint64](30, 3) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			statustest.CheckRun(t, seed, func(cfg *sim.Config) { cfg.Engine, cfg.EngineName = New, Name })
		})
	}
}
