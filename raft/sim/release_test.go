package sim_test

import (
	"io"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/sim"
)

// resources is a sim.Custom that counts what its machines acquire and release.
type resources struct {
	customStores
	t                   *testing.T
	prepares            bool
	open, taken, unused int
}

// acquire returns functions that use and release a new resource.
func (r *resources) acquire() (use, release func()) {
	r.open++
	r.taken++
	used, released := false, false
	check := func() {
		if released {
			r.t.Error("a resource was used or released after its release")
		}
	}
	return func() { check(); used = true }, func() {
		check()
		if released, r.open = true, r.open-1; !used {
			r.unused++
		}
	}
}

func (r *resources) NewMachine(raft.NodeID) machine.StateMachine {
	return &holder{StateMachine: machine.NewKV(), all: r, use: func() {},
		release: func() { r.t.Error("a machine that is not a clone was released") }}
}

type holder struct {
	machine.StateMachine
	all          *resources
	use, release func()
}

func (h *holder) Apply(e raft.Entry) []byte { h.use(); return h.StateMachine.Apply(e) }
func (h *holder) Restore(b []byte) error    { h.use(); return h.StateMachine.Restore(b) }
func (h *holder) ReleaseClone()             { h.release() }

func (h *holder) Clone() machine.StateMachine {
	use, release := h.all.acquire()
	use() // only prepared restores count as unused
	return &holder{h.StateMachine.Clone(), h.all, use, release}
}

func (h *holder) PrepareWithRelease(from io.Reader) (restore, release func(), err error) {
	if !h.all.prepares {
		return nil, nil, nil
	}
	use, release := h.all.acquire()
	prepared, err := h.StateMachine.(machine.Preparer).Prepare(from)
	return func() { use(); prepared() }, release, err
}

func TestClonesAndPreparedRestoresAreReleasedOnce(t *testing.T) {
	testenv.Slow(t)
	for _, delay := range []raft.Time{0, raft.Millisecond} {
		for _, prepares := range []bool{false, true} {
			r := &resources{t: t, prepares: prepares}
			for seed := range uint64(40) {
				cfg := sim.DefaultConfig()
				cfg.Custom, cfg.Seed, cfg.Nodes, cfg.MachineDelay = r, seed+1, 3, delay
				cfg.Think, cfg.SnapshotEvery, cfg.Raft.Trailing = 20*raft.Millisecond, 3, 1
				cfg.Fsync = 20 * raft.Millisecond // servers crash while they install
				cfg.Nemesis = sim.Nemesis{Every: 50 * raft.Millisecond, Crash: 2, Restart: 10,
					Bounce: 4, Partition: 2, Heal: 4}
				c, err := sim.New(cfg)
				if err != nil {
					t.Fatal(err)
				}
				for until := raft.Second; until <= 10*raft.Second; until += raft.Second {
					for happened := true; happened; {
						_, happened = c.Step(until, nil)
					}
					if until == 7*raft.Second {
						original := c
						c = c.Clone()
						original.Release()
					}
				}
				c.Release()
				c.Release()
			}
			if r.open != 0 || r.taken < 200 || prepares && r.unused == 0 {
				t.Errorf("delay %d, prepares %v: of %d resources, %d are open and %d were unused",
					delay, prepares, r.taken, r.open, r.unused)
			}
		}
	}
}
