package loop

import (
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
)

// machineError is an error or a panic in a method of the state machine.
type machineError struct {
	method   string
	err      error
	panicked bool
	stack    []byte // of the panic, or of the call that returned the error
}

// Error implements error.
func (e *machineError) Error() string {
	if e.panicked {
		return fmt.Sprintf("%s panicked: %v", e.method, e.err)
	}
	return fmt.Sprintf("%s failed: %v", e.method, e.err)
}

// Unwrap returns the machine's own error.
func (e *machineError) Unwrap() error { return e.err }

// newMachinePanic must be called by a deferred function, while the stack includes the panic.
func newMachinePanic(method string, value any) *machineError {
	return &machineError{method, fmt.Errorf("%v", value), true, debug.Stack()}
}

// attributePanic must be deferred. It replaces the value of a panic with a machineError.
func attributePanic(method string) {
	if p := recover(); p != nil {
		panic(newMachinePanic(method, p))
	}
}

// catchMachinePanic calls f, and returns a panic of the state machine as an error.
func catchMachinePanic(f func() error) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *machineError:
			err = p
		default:
			panic(p)
		}
	}()
	return f()
}

// machineIO is the reader or writer that a machine gets for a snapshot. It records I/O errors, so
// that they are not blamed on the machine, and are not lost if the machine ignores them.
type machineIO struct {
	r         io.Reader
	w         io.Writer
	cancelled func() error // if it is set and returns an error, Read fails with that error
	err       error
}

// Read implements io.Reader.
func (m *machineIO) Read(b []byte) (int, error) {
	if m.cancelled != nil && m.cancelled() != nil {
		m.err = m.cancelled()
		return 0, m.err
	}
	n, err := m.r.Read(b)
	if m.err == nil && !errors.Is(err, io.EOF) {
		m.err = err
	}
	return n, err
}

// Write implements io.Writer.
func (m *machineIO) Write(b []byte) (n int, err error) {
	if m.err == nil {
		n, m.err = m.w.Write(b)
	}
	return n, m.err
}

// attribute must be deferred. It sets *err to the I/O error if there was one. Otherwise it converts
// an error or a panic of the method into a machineError.
func (m *machineIO) attribute(method string, err *error) {
	switch p := recover(); {
	case m.err != nil:
		*err = m.err
	case p != nil:
		*err = newMachinePanic(method, p)
	case *err != nil:
		*err = &machineError{method: method, err: *err, stack: debug.Stack()}
	}
}

// machineLogInterval is the minimum time between two log messages about the same method.
const machineLogInterval = 10 * time.Second

// machineFailures holds the latest failure of the state machine, and rate-limits the log.
type machineFailures struct {
	mu      sync.Mutex
	method  string
	text    string
	nextLog map[string]time.Time // by method
}

var _ host.FailureReporter = env{}

// MachineFailed implements host.FailureReporter.
func (e env) MachineFailed(index raft.Index, err error) {
	e.machineAtFault = e.machineFailed(index, err)
}

// machineFailed logs err and publishes it in the status if it comes from the state machine, and
// reports whether it does. Any goroutine may call it.
func (n *Node) machineFailed(index raft.Index, err error) bool {
	cause, ok := errors.AsType[*machineError](err)
	if !ok {
		return false
	}
	f, now := &n.machineFailures, time.Now()
	f.mu.Lock()
	f.method = cause.method
	f.text = fmt.Sprintf("%.500s (index %d, %s)", cause, index, now.UTC().Format(time.RFC3339))
	logs := !now.Before(f.nextLog[cause.method])
	if logs {
		f.nextLog[cause.method] = now.Add(machineLogInterval)
	}
	f.mu.Unlock()
	if logs {
		n.reporter.log.Error("the state machine failed", "method", cause.method, "index",
			uint64(index), "err", cause.Error(), "stack", string(cause.stack))
	}
	return true
}

// resolve clears the latest failure if it was in one of the methods, which have succeeded since.
func (f *machineFailures) resolve(methods ...string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if slices.Contains(methods, f.method) {
		f.method, f.text = "", ""
	}
}

// MachineError describes the latest failure of the state machine, or returns "" if there is none. A
// failed snapshot or restore is no longer reported once a later one has succeeded.
func (n *Node) MachineError() string {
	n.machineFailures.mu.Lock()
	defer n.machineFailures.mu.Unlock()
	return n.machineFailures.text
}
