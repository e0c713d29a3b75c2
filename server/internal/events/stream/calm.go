package stream

import (
	"context"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/wire"
)

// calmPace is how long events of normal operation are collected while the hub has no viewers. It is
// shorter than the time for which the hub waits for late events (trace.HoldReceipt).
const calmPace = 200 * time.Millisecond

// listen reads what the hub sends: whether it has viewers. The context ends with the connection.
func (h *Handler) listen(ctx context.Context, conn *websocket.Conn,
	sub *Subscriber) context.Context {
	ctx, end := context.WithCancel(ctx)
	go func() {
		defer end()
		for {
			_, b, err := conn.Read(ctx)
			if err != nil {
				return
			}
			sub.setPace(string(b))
			h.Post(func(raft.Time) {}) // a node that rests goes on where somebody watches
		}
	}()
	return ctx
}

// setPace takes what the hub says about its viewers: wire.StreamLive or the like. While there are
// none, events of normal operation may wait for up to calmPace.
func (s *Subscriber) setPace(text string) {
	s.mu.Lock()
	s.calm, s.meter.all = text == wire.StreamCalm, text == wire.StreamAll
	s.mu.Unlock()
	s.ring()
}

// everyday reports whether an event is one of those that happen all the time in a healthy cluster.
// The others tell who leads, who takes part, and what is wrong.
func everyday(ev *trace.Event) bool {
	switch b := ev.Body.(type) {
	case trace.Sent, trace.Delivered, trace.Requested, trace.Answered, trace.Saved, trace.Applied:
		return true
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
