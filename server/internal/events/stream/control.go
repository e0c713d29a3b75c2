package stream

import (
	"context"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// idleFlushInterval is how long routine events are batched while no browser is connected to the
// hub, which merges the event streams of all servers. It is shorter than the time that the hub
// waits for late events (trace.HoldReceipt).
const idleFlushInterval = 200 * time.Millisecond

// readControl starts reading the control messages with which the subscriber selects the stream mode
// (see setMode). The returned context is canceled when the connection closes.
func (h *Handler) readControl(ctx context.Context, conn *websocket.Conn,
	sub *Subscriber) context.Context {
	ctx, end := context.WithCancel(ctx)
	go func() {
		defer end()
		for {
			_, b, err := conn.Read(ctx)
			if err != nil {
				return
			}
			sub.setMode(string(b))
			// Run the node loop once, so that a quiescent group notices a new browser client and
			// wakes up.
			h.Post(func(raft.Time) {})
		}
	}()
	return ctx
}

// setMode applies a control message from the subscriber: framing.StreamLive, framing.StreamCalm or
// framing.StreamAll. StreamCalm means that no browser is watching, so routine events may be delayed
// by up to idleFlushInterval.
func (s *Subscriber) setMode(text string) {
	s.mu.Lock()
	s.noViewers, s.sampler.disabled = text == framing.StreamCalm, text == framing.StreamAll
	s.mu.Unlock()
	s.notify()
}

// isRoutine reports whether ev occurs constantly in a healthy cluster. All other events concern
// leadership, membership or faults.
func isRoutine(ev *trace.Event) bool {
	switch b := ev.Body.(type) {
	case trace.Sent, trace.Delivered, trace.Requested, trace.Answered, trace.Saved, trace.Applied:
		return true
	case trace.Measured:
		// Observations are how a server reports the faults that it has noticed.
		return len(b.Facts) == 0 || b.Facts[0].Name != observation.FactName
	case trace.Decided:
		switch b.Note.Kind {
		case raft.NoteDeadlineSet, raft.NoteCreated, raft.NoteAppended, raft.NoteProgress,
			raft.NoteCommitAdvanced, raft.NoteMessageIgnored, raft.NoteReadBegun,
			raft.NoteReadConfirmed, raft.NoteLeaseHeld:
			return true
		}
	}
	return false
}
