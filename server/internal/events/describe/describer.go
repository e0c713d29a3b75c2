// Package describe adds descriptions of a custom state machine's commands to an event stream.
//
// The work is done on the way to each subscriber, after the node loop has encoded the events. A
// slow machine.Describer therefore delays neither Raft nor clients, and it is not called for
// events that were withheld or dropped by sampling.
package describe

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
)

// timeout limits how long a frame waits for the machine. Its remaining commands get the fallback.
const timeout = 200 * time.Millisecond

// Describer describes the commands of one state machine. It is safe for concurrent use.
type Describer struct {
	clone    machine.StateMachine // of the empty machine; nil if no clone is needed
	machine  machine.Describer    // the clone or a machine.Resumer; nil without Describe
	busy     chan struct{}        // holds a value while a goroutine calls the machine
	log      *slog.Logger
	panicked sync.Once
}

// New returns the Describer for an empty state machine or a machine.Resumer. It returns nil if the
// web UI decodes the machine's commands itself.
func New(m machine.StateMachine, log *slog.Logger) (d *Describer) {
	_, describes := m.(machine.Describer)
	if !describes && (m.Name() == "kv" || m.Name() == "ledger") {
		return nil
	}
	d = &Describer{busy: make(chan struct{}, 1), log: log.With("machine", m.Name())}
	if !describes {
		return d
	}
	if _, keeps := m.(machine.Resumer); keeps {
		d.machine = m.(machine.Describer) // a clone would copy its whole database
		return d
	}
	defer d.logPanic("Clone")
	d.clone = m.Clone()
	d.machine, describes = d.clone.(machine.Describer)
	if !describes {
		d.log.Warn("the state machine has a Describe method, but its Clone does not; return the " +
			"same type from Clone to show the descriptions")
	}
	return d
}

// Close waits for a call to Describe that is still running, and releases the clone of the machine.
// It must be called once. It does nothing on a nil Describer.
func (d *Describer) Close() {
	if d == nil {
		return
	}
	d.busy <- struct{}{} // never received, so there are no further calls
	defer d.logPanic("ReleaseClone")
	machine.ReleaseClone(d.clone)
}

// describeAll returns the description of each command.
func (d *Describer) describeAll(commands []string) map[string]string {
	texts := make(map[string]string, len(commands))
	if d.machine != nil && len(commands) > 0 {
		d.askMachine(commands, texts)
	}
	for _, c := range commands {
		if texts[c] == "" {
			texts[c] = fallback(c)
		}
	}
	return texts
}

// askMachine adds to texts the descriptions that the machine returns before the timeout. Nothing
// waits for a call that takes longer, because it may never return; d.busy allows only one.
func (d *Describer) askMachine(commands []string, texts map[string]string) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	select {
	case d.busy <- struct{}{}:
	case <-ctx.Done():
		return
	}
	results := make(chan string, len(commands))
	go func() {
		defer func() { <-d.busy }()
		for i := 0; i < len(commands) && ctx.Err() == nil; i++ {
			results <- d.call(commands[i])
		}
	}()
	for _, c := range commands {
		select {
		case texts[c] = <-results:
		case <-ctx.Done():
			return
		}
	}
}

// call returns the machine's description of a command, or "" if the machine panics.
func (d *Describer) call(command string) string {
	defer d.logPanic("Describe")
	return sanitize(d.machine.Describe([]byte(command)))
}

// logPanic recovers from a panic of the machine, and logs the first one. It must be deferred.
func (d *Describer) logPanic(method string) {
	if p := recover(); p != nil {
		d.panicked.Do(func() {
			d.log.Error("the state machine panicked; only descriptions are affected",
				"method", method, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
		})
	}
}
