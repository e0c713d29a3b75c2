package pageserver

import (
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// realTimeLag is how far the page's play-head stays behind a run in real time.
const realTimeLag = 100 * raft.Millisecond

// pacedSource advances a simulation with the wall clock. A program that cannot be replayed has
// real timers. If the page slowed its simulation down or paused it, those timers would go on while
// no message arrives, and the servers would campaign without end.
type pacedSource struct {
	trace.Source
	began time.Time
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
	return r.Source.Next(min(until, raft.Time(time.Since(r.began).Microseconds())), dst)
}
