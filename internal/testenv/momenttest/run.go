// Package momenttest shows the random runs of package statustest in a player, for the tests of the
// web UI.
package momenttest

import (
	"iter"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/statustest"
	"github.com/raftarium/raftarium/raft"
)

// Runs is the number of seeds that yield 5,000 moments in total.
const Runs = 5000 / statustest.MomentsPerRun

// Run is a random run with a Viewer that shows its newest moment.
type Run struct {
	*statustest.Run
	*Viewer
}

// NewRun starts the run of a seed.
func NewRun(t testing.TB, seed uint64) *Run {
	run := statustest.NewRun(t, seed, nil)
	return &Run{run, newViewer(t, run)}
}

// Moments advances the run to each of its moments, and yields their times. It can be used once.
func (r *Run) Moments() iter.Seq[raft.Time] { return r.Run.Moments(r.Viewer) }

// LongMoments is like Moments, for a run with 30 writes and several terms.
func (r *Run) LongMoments() iter.Seq[raft.Time] { return r.Run.LongMoments(r.Viewer) }
