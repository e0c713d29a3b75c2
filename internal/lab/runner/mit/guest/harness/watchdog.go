//go:build wasip1 && go1.21

package harness

import (
	"time"

	hooks "github.com/raftarium/raftarium/internal/lab/runner/wasi/guest"
)

// The watchdog counts its own ticks instead of reading the clock, so that time during which the lab
// has paused the process or one of its goroutines does not count.
const (
	ticksPerSecond = 2
	// localLimit is how long a Raft method may block while no RPC is outstanding.
	localLimit = 4 * ticksPerSecond
	// remoteLimit is how long a method may block while an RPC is outstanding. It is longer than
	// localLimit, because the program may hold its lock during the RPC, and the peer may in turn
	// hold its own lock during several consecutive RPCs.
	remoteLimit = 12 * ticksPerSecond
	// finalLimit is how long a method may block even while RPCs keep starting and completing.
	finalLimit = 30 * ticksPerSecond
	// sampleLead is the interval between the two stack dumps that are compared to confirm a
	// deadlock.
	sampleLead = 3 * ticksPerSecond
)

// watchdog detects calls into the student's Raft that do not return.
type watchdog struct {
	entered    []*methodCall // oldest first
	ticks      int
	quietTicks int // ticks since an RPC last started or completed
}

// methodCall is a call from the service to Raft that has not returned.
type methodCall struct {
	method             string
	started, sampledAt int // in ticks; sampledAt is 0 before the first sample
}

func (w *watchdog) enter(method string) *methodCall {
	call := &methodCall{method: method, started: w.ticks}
	mu.Lock()
	defer mu.Unlock()
	w.entered = append(w.entered, call)
	return call
}

func (w *watchdog) leave(call *methodCall) {
	mu.Lock()
	defer mu.Unlock()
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
		if hooks.Paused() {
			continue
		}

		s.ticks++
		s.quietTicks++
		if len(s.entered) == 0 {
			s.wantState() // calling GetState detects a deadlock even if no message arrives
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
