package loop

import (
	"io"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/store"
)

// turnStats describes one iteration of the node loop, for the metrics and for logging slow
// iterations. During an iteration, the node cannot process new heartbeats or requests.
type turnStats struct {
	began     time.Time
	messages  int // peer messages received
	requests  int // client requests received
	applied   raft.Index
	snapshot  time.Duration // time spent taking a snapshot
	restoring time.Duration // time spent restoring a snapshot
}

// begin resets the statistics for a new iteration.
func (w *turnStats) begin(applied raft.Index) {
	*w = turnStats{began: time.Now(), applied: applied}
}

// observeTurn records the duration of a loop iteration, and logs it if it exceeded the heartbeat
// interval.
func (r *reporter) observeTurn(w *turnStats, applied raft.Index) {
	took := time.Since(w.began)
	r.meter.Turns.Observe(took.Seconds())
	if took < r.slowTurn {
		return
	}
	args := []any{"took", round(took), "messages", w.messages, "requests", w.requests, "applied",
		uint64(applied - w.applied)}
	for _, part := range []struct {
		name string
		took time.Duration
	}{{"snapshot", w.snapshot}, {"restoring", w.restoring}} {
		if part.took > 0 {
			args = append(args, part.name, round(part.took))
		}
	}
	r.turns.info(r.log, "the node was busy for longer than a heartbeat", args...)
}

// observeWakeDelay records how long after its deadline the loop woke up.
func (r *reporter) observeWakeDelay(late raft.Time) {
	if late > 0 {
		r.meter.Delays.Observe(duration(late).Seconds())
	}
}

// hostedMachine wraps the state machine for the host. It loads entry payloads from the store as
// they are applied, so that startup does not need the whole log in memory. It also adds the time
// spent on snapshots to turnStats.
type hostedMachine struct {
	machine.StateMachine
	bodies *store.Bodies // nil for a ledger, which does not read payloads
	stats  *turnStats
}

func newHostedMachine(m machine.StateMachine, st store.Store, w *turnStats) hostedMachine {
	h := hostedMachine{m, &store.Bodies{Store: st}, w}
	if _, counts := m.(*machine.Ledger); counts {
		h.bodies = nil
	}
	return h
}

// Unwrap implements host.Wrapper.
func (h hostedMachine) Unwrap() machine.StateMachine { return h.StateMachine }

// Apply implements machine.StateMachine. It panics if the entry's payload cannot be read. The host
// treats any panic in a state machine as a fatal error.
func (h hostedMachine) Apply(e raft.Entry) []byte {
	if h.bodies != nil {
		var err error
		if e, err = h.bodies.Whole(e); err != nil {
			panic(err)
		}
	}
	return h.StateMachine.Apply(e)
}

// Snapshot implements machine.StateMachine.
func (h hostedMachine) Snapshot() []byte {
	began := time.Now()
	defer func() { h.stats.snapshot += time.Since(began) }()
	return h.StateMachine.Snapshot()
}

// View implements machine.Viewer. It returns nil if the wrapped machine is not a Viewer.
func (h hostedMachine) View() func() []byte {
	began := time.Now()
	defer func() { h.stats.snapshot += time.Since(began) }()
	if v, ok := h.StateMachine.(machine.Viewer); ok {
		return v.View()
	}
	return nil
}

// Stream implements machine.Streamer. It returns nil if the wrapped machine is not a Streamer.
func (h hostedMachine) Stream() func(to io.Writer) error {
	began := time.Now()
	defer func() { h.stats.snapshot += time.Since(began) }()
	if s, ok := h.StateMachine.(machine.Streamer); ok {
		return s.Stream()
	}
	return nil
}

// RestoreFrom implements machine.Streamer. If the wrapped machine is not a Streamer, it reads the
// whole snapshot and calls Restore.
func (h hostedMachine) RestoreFrom(snapshot io.Reader) error {
	began := time.Now()
	defer func() { h.stats.restoring += time.Since(began) }()
	if s, ok := h.StateMachine.(machine.Streamer); ok {
		return s.RestoreFrom(snapshot)
	}
	b, err := io.ReadAll(snapshot)
	if err != nil {
		return err
	}
	return h.StateMachine.Restore(b)
}

// Prepare implements machine.Preparer. It returns nil if the wrapped machine is not a Preparer.
func (h hostedMachine) Prepare(snapshot io.Reader) (restore func(), err error) {
	began := time.Now()
	defer func() { h.stats.restoring += time.Since(began) }()
	if p, ok := h.StateMachine.(machine.Preparer); ok {
		return p.Prepare(snapshot)
	}
	return nil, nil
}
