package etcdengine

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

// TestCopyGoesOn runs a cluster and its clone alternately, and checks that both behave identically
// and do not affect each other.
func TestCopyGoesOn(t *testing.T) {
	testenv.Slow(t)
	for seed := uint64(1); seed <= testenv.Size[uint64](40, 8); seed++ {
		c, err := sim.New(swarmOf(seed, noFault))
		if err != nil {
			t.Fatal(err)
		}
		all := []*sim.Cluster{c}
		for at := raft.Time(0); at <= 8*raft.Second; at += 250 * raft.Millisecond {
			for _, c := range all {
				for reached := raft.Time(-1); reached < at; {
					if _, reached, err = c.Next(at, nil); err != nil {
						t.Fatal(err)
					}
				}
			}
			if at%raft.Second == 0 {
				all = append(all, c.Clone())
			}
		}
		events, hash := c.Run()
		for i, c := range all {
			if e, h := c.Run(); e != events || h != hash {
				t.Errorf("seed %d: copy %d has %d events with hash %x, the original %d with %x", seed, i,
					e, h, events, hash)
			}
		}
	}
}

func BenchmarkClone(b *testing.B) {
	c, err := sim.New(swarmOf(1, noFault))
	if err != nil {
		b.Fatal(err)
	}
	for reached := raft.Time(-1); reached < 8*raft.Second; {
		if _, reached, err = c.Next(8*raft.Second, nil); err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		c.Clone()
	}
}
