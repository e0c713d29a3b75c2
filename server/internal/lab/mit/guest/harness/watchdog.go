//go:build wasip1 && go1.21

package harness

import (
	"time"

	hooks "github.com/raftarium/raftarium/server/internal/lab/wasi/guest"
)

// The watchdog counts its own ticks instead of reading the clock, so that the time for which the
// lab pauses a process does not count.
const (
	ticksPerSecond = 2
	// localLimit applies while no RPC is outstanding, so only this server can unblock the method.
	localLimit = 4 * ticksPerSecond
	// remoteLimit applies while an RPC is outstanding. The program may hold its lock across that
	// call, and the peer may do the same for several calls in a row.
	remoteLimit = 12 * ticksPerSecond
	// finalLimit applies even while RPCs begin and end.
	finalLimit = 30 * ticksPerSecond
	// sampleLead is how long before a verdict the stacks are sampled for comparison.
	sampleLead = 3 * ticksPerSecond
)

// watchdog is the part of the server that notices when a method of Raft does not return.
type watchdog struct {
	entered    []*methodCall // oldest first
	ticks      int
	quietTicks int // since an RPC last began or ended
}

// methodCall is a call from the service to Raft that has not returned.
type methodCall struct {
	method             string
	started, sampledAt int // in ticks; sampledAt is 0 before the first sample
}

func (w *watchdog) enter(method string) *methodCall {
	call := &methodCall{method: method, started: w.ticks}
	w.entered = append(w.entered, call)
	return call
}

func (w *watchdog) leave(call *methodCall) {
	for i, entered := range w.entered {
		if entered == call {
			w.entered = append(w.entered[:i], w.entered[i+1:]...)
			return
		}
	}
}

func (s *server) watch() {
	for {
		time.Sleep(time.Second / ticksPerSecond)
		s.ticks++
		s.quietTicks++
		if len(s.entered) == 0 {
			s.wantState() // finds a deadlock even if no message arrives
			continue
		}
		call, limit := s.entered[0], localLimit
		if len(s.calls) > 0 {
			limit = remoteLimit
		}
		age := s.ticks - call.started
		left := min(limit-min(age, s.quietTicks), finalLimit-age)
		switch {
		case left > sampleLead:
			call.sampledAt = 0
		case call.sampledAt == 0:
			call.sampledAt = s.ticks
			hooks.Blocked(call.method, age/ticksPerSecond, false)
		case left <= 0 && s.ticks-call.sampledAt >= sampleLead:
			call.sampledAt = s.ticks
			hooks.Blocked(call.method, age/ticksPerSecond, true)
		}
	}
}
