package machinetest

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const (
	advancingClock = "advancing the clock" // an activity
	century        = 100 * 365 * 24 * time.Hour
)

// checkClock replays the log in the past and in the future, with pauses between the entries. A
// simulated cluster takes only milliseconds, so its replicas would agree on time.Now().Unix().
func (r *run) checkClock(t *testing.T) {
	for _, offset := range []time.Duration{0, century} {
		withFakeClock(t, func() {
			defer r.closeFrom(len(r.opened)) // a machine's channels work only in this bubble
			time.Sleep(offset + time.Duration(r.rand.Int64N(int64(century/100))))
			p := r.newReplica("a replica")
			p.note("replayed the log with pauses, on a fake clock that began on %s",
				time.Now().UTC().Format(time.DateOnly))
			deadline := r.watchdog.ticks.Load() + maxExtraTicks
			for p.index < r.last() && r.failure == nil {
				p.step(usesClock)
				p.pause(time.Millisecond<<r.rand.IntN(33), deadline) // up to 50 days
				p.compare(usesClock)
			}
		})
	}
	if r.failure != nil {
		r.diagnose()
	}
}

// pause advances the fake clock. If the machine has a ticker, that takes real time for each tick.
// So pause proceeds in growing steps, and stops at a deadline in the watchdog's ticks.
func (p *replica) pause(d time.Duration, deadline int64) {
	for slept := time.Duration(0); slept < d && p.run.watchdog.ticks.Load() < deadline; {
		step := min(d-slept, time.Minute+slept/2)
		p.call(advancingClock, func() { time.Sleep(step) })
		slept += step
	}
}

// withFakeClock runs f in a synctest bubble. A state machine need not have a Close method, so the
// goroutines that it leaves behind are not an error.
func withFakeClock(t *testing.T, f func()) {
	var finished atomic.Bool
	defer func() {
		if finished.Load() {
			_ = recover() // synctest panics if goroutines remain
		}
	}()
	synctest.Test(t, func(*testing.T) {
		f()
		finished.Store(true)
	})
}
