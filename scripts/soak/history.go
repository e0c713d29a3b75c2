package main

import (
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/traces/linear"
	"github.com/raftarium/raftarium/internal/traces/livelinear"
)

// The clients switch to a fresh set of keys in every epoch. This keeps each key's history short
// enough for the linearizability checker, and lets it check finished epochs during the run.
const (
	epochLength  = 5 * time.Second
	keysPerEpoch = 12
)

// epoch holds the operations on one short-lived set of keys.
type epoch struct {
	number   int
	mu       sync.Mutex
	ops      []livelinear.Operation
	inFlight int  // operations in flight
	closed   bool // no new operations start in this epoch
}

// history records the clients' operations and checks each epoch for linearizability.
type history struct {
	report *report
	start  time.Time
	dir    string // where non-linearizable histories are saved

	mu       sync.Mutex
	current  *epoch
	checks   sync.WaitGroup
	checkMu  sync.Mutex // serializes the checks
	verdicts struct{ keys, undecided int }
}

// begin records the start of an operation on the k-th key of the current epoch. The caller must
// call end when the operation completes.
func (h *history) begin(op livelinear.Operation, k int) (*livelinear.Operation, *epoch) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if n := int(time.Since(h.start) / epochLength); h.current == nil || h.current.number != n {
		h.rotate(&epoch{number: n})
	}
	c := h.current
	c.mu.Lock()
	defer c.mu.Unlock()
	c.inFlight++
	op.Key = fmt.Sprintf("chapter%d/%d", c.number, k)
	op.Call, op.Return = h.timestamp(), livelinear.Never
	return &op, c
}

// rotate closes the current epoch and makes next, which may be nil, the current one.
func (h *history) rotate(next *epoch) {
	old := h.current
	h.current = next
	if old == nil {
		return
	}
	old.mu.Lock()
	defer old.mu.Unlock()
	old.closed = true
	if old.inFlight == 0 {
		h.checks.Go(func() { h.check(old) })
	}
}

// timestamp returns the monotonic time that orders calls and returns in the history.
func (h *history) timestamp() int64 { return int64(time.Since(h.start)) }

// end records the outcome of an operation. If it was the last operation of a closed epoch, end
// starts the check of that epoch.
func (h *history) end(c *epoch, op *livelinear.Operation, out outcome) {
	if out == done {
		op.Return = h.timestamp()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if out == done || (out == unknown && op.Op != "get") {
		c.ops = append(c.ops, *op)
	}
	c.inFlight--
	if c.inFlight == 0 && c.closed {
		h.checks.Go(func() { h.check(c) })
	}
}

// check reports a violation, and saves the history, if the epoch's operations are not linearizable.
func (h *history) check(c *epoch) {
	h.checkMu.Lock()
	defer h.checkMu.Unlock()
	r := linear.Judge(c.ops, false)
	h.verdicts.keys += keysPerEpoch
	switch r.Verdict {
	case linear.Unknown:
		h.verdicts.undecided++
	case linear.Broken:
		path := fmt.Sprintf("%s/history-%d.json", h.dir, c.number)
		b, err := json.MarshalIndent(c.ops, "", " ")
		if err == nil {
			err = os.WriteFile(path, b, 0o644)
		}
		if err != nil {
			path = err.Error()
		}
		h.report.violation("linearizability", r.Text+" The operations: "+path)
	}
	c.ops = nil
}

// close checks the last epoch and waits for all checks. No operation may be in flight.
func (h *history) close() {
	h.mu.Lock()
	h.rotate(nil)
	h.mu.Unlock()
	h.checks.Wait()
}
