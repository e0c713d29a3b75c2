package simtest

import (
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// All servers of a cluster lose power in the middle of a write, and one really loses the last batch
// that it had saved. All come back in doubt and elect a leader that has what clients were told of.
func TestAllInDoubt(t *testing.T) {
	for _, size := range []int{1, 3, 5} {
		for loser := range size {
			t.Run(fmt.Sprintf("S%d of %d", loser+1, size), func(t *testing.T) {
				for seed := range uint64(5) {
					inDoubt(t, seed, size, raft.NodeID(loser+1))
				}
			})
		}
	}
}

func inDoubt(t *testing.T, seed uint64, size int, loser raft.NodeID) {
	t.Helper()
	cfg := sim.DefaultConfig()
	cfg.Nodes, cfg.Seed, cfg.Think = size, seed, 10*raft.Millisecond
	cfg.Storage = func(id raft.NodeID) sim.Storage {
		return newDisk(id, &run{Plan: Plan{Seed: seed}})
	}
	c, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	src, told := check.Watch(c), raft.Index(0)
	next := func(until raft.Time) {
		var evs []trace.Event
		for reached := raft.Time(-1); reached < until; {
			var err error
			if evs, reached, err = src.Next(until, evs); err != nil {
				t.Fatal(err)
			}
		}
		for i := range evs {
			switch b := evs[i].Body.(type) {
			case trace.Violation:
				t.Fatalf("seed %d: %s", seed, b.Text)
			case trace.Returned:
				if b.Outcome == raft.OutcomeOK {
					told = max(told, b.Index)
				}
			}
		}
	}
	all := func(kind trace.CommandKind, set func(id raft.NodeID) trace.Disk) {
		for id := raft.NodeID(1); int(id) <= size; id++ {
			cmd := trace.Command{ID: uint64(id), Kind: kind, Node: id}
			if set != nil {
				cmd.Disk = set(id)
			}
			if err := src.Do(cmd); err != nil {
				t.Fatalf("seed %d: %v: %v", seed, kind, err)
			}
		}
		next(c.Now())
	}
	next(2 * raft.Second)
	before := told
	all(trace.CommandDisk, func(id raft.NodeID) trace.Disk {
		if id == loser && size > 1 {
			return trace.Disk{Damage: trace.DamageTail}
		}
		return trace.Disk{Damage: trace.DamageTorn}
	})
	all(trace.CommandKill, nil)
	all(trace.CommandRestart, nil)
	next(6 * raft.Second)
	if before == 0 || told <= before {
		t.Fatalf("seed %d: before the power cut %d entries were acknowledged, and %d after it", seed,
			before, told)
	}
	for id := raft.NodeID(1); int(id) <= size; id++ {
		if st, up := c.Status(id); !up || st.Commit < before || st.Doubtful {
			t.Errorf("seed %d: %v is up: %v, has committed %d of %d, and is in doubt: %v", seed, id, up,
				st.Commit, before, st.Doubtful)
		}
	}
}
