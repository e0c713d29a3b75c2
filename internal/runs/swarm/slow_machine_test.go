package swarm_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/runs/swarm"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestSlowMachinesSurviveFaults(t *testing.T) {
	restores := 0
	count := swarm.Options{Observe: func(ev *trace.Event) {
		if _, ok := ev.Body.(trace.Loaded); ok {
			restores++
		}
	}}
	for seed := range uint64(40) {
		cfg := swarm.Config(seed, 15*raft.Second)
		if cfg.MachineDelay == 0 {
			continue
		}
		if r, err := swarm.RunWith(cfg, count); err != nil || r.Verdict.Failed() {
			t.Errorf("seed %d: %s %s, %v", seed, r.Check, r.Text, err)
		}
	}
	if restores == 0 {
		t.Error("no slow machine was restored from a snapshot")
	}
}
