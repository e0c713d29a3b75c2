package loop

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// This file reports a call to a program's state machine that does not return. It only informs the
// operator. Whether a leader hands over is decided in the core (raft/slowmachine.go).

// stuckAfter is how long a call must run before it is reported.
const stuckAfter = 2 * raft.Second

// machineCall is a call to the state machine.
type machineCall struct {
	number uint64 // counts the calls from 1; 0 means that the machine is idle
	method string
	index  raft.Index // the first entry that the call applies, or else the last applied entry
	since  raft.Time  // when the node loop first saw the call
}

// callTracker publishes the call that the machine worker is making. A nil callTracker does nothing.
type callTracker struct {
	mu      sync.Mutex
	count   uint64
	current machineCall
}

// begin records the start of a call, and returns t for a deferred call of end. index is 0 except
// for Apply and ApplyBatch.
func (t *callTracker) begin(method string, index raft.Index) *callTracker {
	if t != nil {
		t.mu.Lock()
		t.count++
		t.current = machineCall{number: t.count, method: method, index: index}
		t.mu.Unlock()
	}
	return t
}

func (t *callTracker) end() {
	if t != nil {
		t.mu.Lock()
		t.current.number = 0
		t.mu.Unlock()
	}
}

func (t *callTracker) sample() machineCall {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.current
}

// stuckWatch is the node loop's view of the machine's calls. The loop samples the callTracker in
// each step, so that the worker does not have to read the clock for each call.
type stuckWatch struct {
	calls callTracker
	seen  machineCall // the previous sample
	stuck atomic.Pointer[machineCall]
}

// watchCalls logs a call that has run for stuckAfter, and logs again when that call has returned.
func (n *Node) watchCalls() {
	w := &n.stuckWatch
	switch call := w.calls.sample(); {
	case call.number != w.seen.number:
		w.seen, w.seen.since = call, n.now
		if ended := w.stuck.Swap(nil); ended != nil {
			n.reporter.log.Info("a long call to the state machine has returned",
				ended.logArgs(n.now)...)
		}
	case call.number != 0 && n.now-w.seen.since >= stuckAfter && w.stuck.Load() == nil:
		stuck := n.sampledCall()
		w.stuck.Store(stuck)
		n.reporter.log.Warn("a call to the state machine has not returned; this server answers "+
			"no requests that need the machine until it does", stuck.logArgs(n.now)...)
	}
}

// sampledCall returns the call in the previous sample, or nil if the machine was idle.
func (n *Node) sampledCall() *machineCall {
	call := n.stuckWatch.seen
	if call.number == 0 {
		return nil
	}
	if call.index == 0 {
		call.index = n.status.Load().Applied
	}
	return &call
}

func (c *machineCall) logArgs(now raft.Time) []any {
	return []any{"method", c.method, "index", uint64(c.index),
		"took", round(duration(now - c.since))}
}

// logMachineHandover logs that this leader transfers leadership because of its state machine.
func (n *Node) logMachineHandover(to raft.NodeID) {
	args := []any{"to", to.String()}
	if call := n.sampledCall(); call != nil {
		args = append(args, call.logArgs(n.now)...)
	}
	n.reporter.log.Warn("transferring leadership, because this server's state machine is stuck or "+
		"much slower than that of another voter", args...)
}

// stuckFor returns how long the machine's current call has been running, or 0 if it is not stuck.
func (n *Node) stuckFor() time.Duration {
	if call := n.stuckWatch.stuck.Load(); call != nil {
		return duration(n.Clock() - call.since)
	}
	return 0
}

// MachineStuck describes the call to the state machine that has been running for several seconds,
// or returns "" if there is none.
func (n *Node) MachineStuck() string {
	call := n.stuckWatch.stuck.Load()
	if call == nil {
		return ""
	}
	return fmt.Sprintf("%s has been running for %d s (index %d)", call.method,
		(n.Clock()-call.since)/raft.Second, call.index)
}
