package machinetest

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
)

const (
	callTimeout = 5 * time.Second
	tick        = 50 * time.Millisecond
	// maxExtraTicks limits optional work that is expensive with some machines.
	maxExtraTicks = int64(time.Second / tick)
)

// activity identifies one call of the user's code.
type activity struct {
	method, replica string
	index           raft.Index
	history         []string
}

// watchdog turns a deadlock in the machine into a failure that names the method.
type watchdog struct {
	current atomic.Pointer[activity] // nil between calls
	ticks   atomic.Int64             // real time, for code that runs under the fake clock
}

// run returns the result of f, or an error if any single monitored call exceeds the timeout. In
// that case f's goroutine is abandoned, because it cannot be stopped.
func (w *watchdog) run(timeout time.Duration, f func() error) error {
	done := make(chan error, 1)
	go func() {
		err := errors.New("the run was stopped by t.FailNow or runtime.Goexit")
		defer func() { done <- err }()
		err = f()
	}()

	ticker := time.NewTicker(tick)
	defer ticker.Stop()

	var last *activity
	// Counting ticks excludes the time for which the process is suspended, as in a debugger.
	for waited := time.Duration(0); waited < timeout; waited += tick {
		select {
		case err := <-done:
			return err
		case <-ticker.C:
		}
		w.ticks.Add(1)
		if now := w.current.Load(); now == nil || now != last {
			last, waited = now, 0
		}
	}

	if last.method == advancingClock {
		return errors.New("could not advance the fake clock, because a goroutine of the machine " +
			"is busy or waits for I/O; set Config.RealClock")
	}
	return fmt.Errorf("entry %d: %s did not return within %v on %s\n%s\n%s", last.index,
		last.method, timeout, last.replica, formatHistory(last.replica, last.history), hintLock)
}
