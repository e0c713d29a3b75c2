package loop

import (
	"io"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/store"
)

// work is what the node loop did in a turn, for the metrics, and for the log where it took too
// long: in that time the node hears no heartbeat, sends none, and answers nobody.
type work struct {
	began     time.Time
	messages  int // of peers
	requests  int // of clients
	applied   raft.Index
	snapshot  time.Duration // in which the machine gave its state
	restoring time.Duration // in which it took another one
}

// begin starts the account of a turn.
func (w *work) begin(applied raft.Index) { *w = work{began: time.Now(), applied: applied} }

// turned closes the account of a turn.
func (j *journal) turned(w *work, applied raft.Index) {
	took := time.Since(w.began)
	j.meter.Turns.Observe(took.Seconds())
	if took < j.late {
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
	j.turns.info(j.log, "the node was busy for longer than a heartbeat", args...)
}

// woke tells how much later than it wanted the loop was woken.
func (j *journal) woke(late raft.Time) {
	if late > 0 {
		j.meter.Delays.Observe(duration(late).Seconds())
	}
}

// hosted is the state machine as the host has it. It reads the bodies of entries from the store
// when they are applied, so that a start need not read all of them into memory, and measures long
// operations for the account of the turn.
type hosted struct {
	machine.StateMachine
	bodies *store.Bodies // nil for a ledger, which only counts
	work   *work
}

func newHosted(m machine.StateMachine, st store.Store, w *work) hosted {
	h := hosted{m, &store.Bodies{Store: st}, w}
	if _, counts := m.(*machine.Ledger); counts {
		h.bodies = nil
	}
	return h
}

// Unwrap implements host.Wrapper.
func (h hosted) Unwrap() machine.StateMachine { return h.StateMachine }

// Apply implements machine.StateMachine. What cannot be read cannot be applied: its panic ends the
// node, as that of any machine does.
func (h hosted) Apply(e raft.Entry) []byte {
	if h.bodies != nil {
		var err error
		if e, err = h.bodies.Whole(e); err != nil {
			panic(err)
		}
	}
	return h.StateMachine.Apply(e)
}

// Snapshot implements machine.StateMachine.
func (h hosted) Snapshot() []byte {
	began := time.Now()
	defer func() { h.work.snapshot += time.Since(began) }()
	return h.StateMachine.Snapshot()
}

// View implements machine.Viewer, if the machine does.
func (h hosted) View() func() []byte {
	began := time.Now()
	defer func() { h.work.snapshot += time.Since(began) }()
	if v, ok := h.StateMachine.(machine.Viewer); ok {
		return v.View()
	}
	return nil
}

// Stream implements machine.Streamer, if the machine does.
func (h hosted) Stream() func(to io.Writer) error {
	began := time.Now()
	defer func() { h.work.snapshot += time.Since(began) }()
	if s, ok := h.StateMachine.(machine.Streamer); ok {
		return s.Stream()
	}
	return nil
}

// RestoreFrom implements machine.Streamer, for every machine.
func (h hosted) RestoreFrom(snapshot io.Reader) error {
	began := time.Now()
	defer func() { h.work.restoring += time.Since(began) }()
	if s, ok := h.StateMachine.(machine.Streamer); ok {
		return s.RestoreFrom(snapshot)
	}
	b, err := io.ReadAll(snapshot)
	if err != nil {
		return err
	}
	return h.StateMachine.Restore(b)
}

// Prepare implements machine.Preparer, if the machine does.
func (h hosted) Prepare(snapshot io.Reader) (restore func(), err error) {
	began := time.Now()
	defer func() { h.work.restoring += time.Since(began) }()
	if p, ok := h.StateMachine.(machine.Preparer); ok {
		return p.Prepare(snapshot)
	}
	return nil, nil
}
