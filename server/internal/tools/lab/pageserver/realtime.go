package pageserver

import (
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// realTimeLag is how far the page's playback position trails a run in real time.
const realTimeLag = 100 * raft.Millisecond

// pacedSource advances a simulation at the speed of the wall clock, for programs that use real
// timers. If the page could slow or pause such a simulation, the timers would keep firing while no
// messages arrive, and the servers would start endless elections.
type pacedSource struct {
	trace.Source
	start time.Time
}

// paced wraps a source whose program runs in real time, and returns any other source unchanged.
func paced(src trace.Source) trace.Source {
	h := src.Header()
	if h.Kind != trace.Simulation || h.Clock != trace.Driven || h.Caps&trace.CanFork != 0 {
		return src
	}
	return &pacedSource{src, time.Now()}
}

// Header implements trace.Source.
func (r *pacedSource) Header() trace.Header {
	h := r.Source.Header()
	h.Clock, h.Lag = trace.Running, realTimeLag
	return h
}

// Next implements trace.Source.
func (r *pacedSource) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	return r.Source.Next(min(until, raft.Time(time.Since(r.start).Microseconds())), dst)
}
