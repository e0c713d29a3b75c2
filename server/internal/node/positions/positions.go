// Package positions checks the positions that a machine.Resumer returns between batches. Servers
// and package machinetest both use it, so that they accept the same machines.
package positions

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft/machine"
)

// maxPending limits the memory for a machine whose position advances rarely or never.
const maxPending = 16 << 10

// Tracker follows a machine's position from a start or a restore. The position may lag behind the
// batches. It must not move backwards, or change to one that was not passed to the machine.
type Tracker struct {
	// Stored is the position that the machine has returned last.
	Stored machine.Position

	pending []machine.Position // were passed to the machine after Stored; the oldest comes first
	dropped machine.Position   // the newest position that did not fit into pending
}

// Pass records the position of a batch.
func (t *Tracker) Pass(p machine.Position) {
	if len(t.pending) == maxPending {
		t.dropped, t.pending = t.pending[0], t.pending[1:]
	}
	t.pending = append(t.pending, p)
}

// Accept reports whether the machine may return p now, and if so records it as Stored. A position
// that lags by more than maxPending batches is checked only by its log index.
func (t *Tracker) Accept(p machine.Position) bool {
	if p == t.Stored {
		return true
	}
	i := slices.Index(t.pending, p)
	if i < 0 && (logIndex(p) <= logIndex(t.Stored) || logIndex(p) > logIndex(t.dropped)) {
		return false
	}
	t.Stored, t.pending = p, t.pending[i+1:]
	return true
}

// logIndex returns the index in a result of host.PositionOf, or 0 for other text.
func logIndex(p machine.Position) (index uint64) {
	if fields := strings.Split(string(p), ":"); len(fields) > 2 {
		index, _ = strconv.ParseUint(fields[2], 10, 64)
	}
	return index
}
