package serversearch

// This file chooses the cluster of a seed.

import (
	"math/rand/v2"
	"time"

	"github.com/raftarium/raftarium/server/wire"
)

// The kinds of state machine.
const (
	kvMachine     = "kv"
	ledgerMachine = "ledger"
	customMachine = "custom"
)

// groupNames are the names of the groups, in the order in which they are added.
var groupNames = []string{wire.FirstGroup, "orders", "invoices", "parcels"}

// plan holds the settings that do not change during a run.
type plan struct {
	founders                    int
	machine                     string // of the first group
	groups                      int    // at the start, including the first group
	largeGroup                  string // takes several seconds to copy; "" for none
	tls, memory                 bool
	markNew                     bool // sets Config.New at the first start of the founders
	markers                     bool // sets Config.MarkerDir, as a settings file does
	slowTimers                  bool // fewer heartbeats make a run cheaper
	snapshotEvery               uint64
	maxDelayMicros, fsyncMicros int
	moves                       int

	kept                bool // the custom machine is a keptMachine
	positionInSnapshots bool // otherwise its Restore deletes the position
}

func newPlan(seed uint64, r *rand.Rand) plan {
	p := plan{
		founders:       pick(r, 1, 1, 1, 1, 2, 3, 3, 3, 3, 4, 5),
		machine:        pick(r, kvMachine, kvMachine, ledgerMachine, customMachine),
		groups:         pick(r, 1, 2, 2, 2, 3),
		tls:            oneIn(r, 6),
		memory:         oneIn(r, 8),
		markNew:        oneIn(r, 2),
		markers:        seed%6 < 3,
		slowTimers:     !oneIn(r, 4),
		snapshotEvery:  pick[uint64](r, 20, 100, 10_000),
		maxDelayMicros: pick(r, 1000, 5000, 25_000),
		fsyncMicros:    pick(r, 100, 1000, 10_000),
		moves:          5 + r.IntN(10),
	}
	if oneIn(r, 5) {
		p.largeGroup = groupNames[r.IntN(p.groups)]
	}
	// Every fourth seed has a keptMachine, so that even a short search covers snapshots with and
	// without a position.
	if seed%4 == 1 {
		p.machine, p.kept, p.positionInSnapshots = customMachine, true, seed%8 == 1
		p.snapshotEvery = pick[uint64](r, 5, 20, 100)
	}
	return p
}

// hasCatalog reports whether the first group stores the list of groups. Otherwise each server runs
// the groups in its own settings.
func (p *plan) hasCatalog() bool { return p.machine == kvMachine }

// builtInMachine returns the value of Config.Machine.
func (p *plan) builtInMachine() string {
	if p.machine == customMachine {
		return kvMachine
	}
	return p.machine
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func oneIn(r *rand.Rand, n int) bool { return r.IntN(n) == 0 }

// upTo returns a random duration below one of the limits.
func upTo(r *rand.Rand, limits ...time.Duration) time.Duration {
	return time.Duration(r.Int64N(int64(pick(r, limits...))))
}

func split(r *rand.Rand) *rand.Rand { return rand.New(rand.NewPCG(r.Uint64(), 0)) }
