package statustest

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// MomentsPerRun is the number of moments of a Run.
const MomentsPerRun = 50

var disabledRules = []string{"log-not-compared", "votes-for-everyone", "no-majority",
	"commit-old-term-by-counting", "vote-forgotten", "log-compared-by-length", "read-without-round",
	"no-serial-numbers", "votes-unconditionally"}

// Viewer reads the events of a run.
type Viewer interface {
	// Seek advances the run to a time.
	Seek(at raft.Time)
	// Do issues a command of the visitor.
	Do(c trace.Command)
}

// Run is a simulation in which a visitor acts at random. The runs include one-way cuts, three-way
// splits, pauses, membership changes, servers that never learn of their removal, the memory store,
// changed settings and disabled rules.
type Run struct {
	*Oracle
	viewer Viewer
	seed   uint64
	random *rand.Rand
	writes int
	// planned has the commands of the visitor's next actions, which replace random ones.
	planned [][]trace.Command
}

// NewRun returns the run of a seed. Unless engine is nil, it selects another core; no rule is
// disabled then.
func NewRun(t testing.TB, seed uint64, engine func(*sim.Config)) *Run {
	r := &Run{seed: seed, random: rand.New(rand.NewPCG(seed, 0))}

	store, rule := "file", ""
	if seed%5 == 1 {
		store = "memory"
	}
	address := fmt.Sprintf("sim:?nodes=%d&seed=%d&store=%s&clients=%d",
		pick(r, 3, 3, 3, 4, 5, 5, 5, 7), seed+1, store, pick(r, 0, 0, 0, 1))
	if seed%5 == 2 && engine == nil {
		rule = pick(r, disabledRules...)
		address += "&bug=" + rule
	}
	if seed%3 == 2 {
		address += "&preVote=off&checkQuorum=off"
	} else if seed%7 == 3 && engine == nil {
		address += "&leaseReads=on"
	}

	c, _, err := branch.Cluster(address, mutant.Break)
	if err == nil && engine != nil {
		cfg := c.Config()
		engine(&cfg)
		c, err = sim.New(cfg)
	}
	if err != nil {
		t.Fatalf("opening %s: %v", address, err)
	}

	r.Oracle = Watch(c, rule)
	return r
}

// Moments advances the run to each of its moments, with random actions between them, and yields
// their times. The viewer must read the run's Oracle. It can be used once.
func (r *Run) Moments(v Viewer) iter.Seq[raft.Time] {
	r.viewer = v
	return func(yield func(raft.Time) bool) {
		at := 200 * raft.Millisecond
		for i := range MomentsPerRun {
			if r.random.IntN(5) < 2 {
				at++ // so that a seek to the last moment excludes the action
				v.Seek(at)
				r.act()
				if r.seed%20 == 1 && i >= MomentsPerRun-4 {
					r.killAll() // these runs have the memory store, so they lose their writes
				}
			}
			at += raft.Time(1 + r.random.IntN(pick(r, 10, 30, 30, 100, 300)*int(raft.Millisecond)))
			v.Seek(at)
			if !yield(at) {
				return
			}
		}
	}
}

// Link returns a share link to the newest moment.
func (r *Run) Link() (string, error) {
	events, _ := r.Cluster.Run()
	var redo sim.Redo
	for _, a := range r.Cluster.Actions() {
		if a.Asked {
			redo.Actions = append(redo.Actions, a)
		}
	}
	return branch.Say(r.Cluster.Config(), r.rule, trace.Position{Events: events, At: r.now}, redo)
}

// String identifies the newest moment.
func (r *Run) String() string { return fmt.Sprintf("seed %d at %d µs", r.seed, r.now) }

func pick[T any](r *Run, choices ...T) T { return choices[r.random.IntN(len(choices))] }
