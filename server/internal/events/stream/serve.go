package stream

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/history"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/server/wire"
)

// streamPace is how long a stream gathers before it sends a frame.
const streamPace = 2 * time.Millisecond

// Handler serves GET /v1/stream: it sends the node's own events to a hub.
type Handler struct {
	Recorder *Recorder
	// Do runs something on the node loop and waits for its end, or until done is closed. It returns
	// false if it did not wait to the end, or if the loop has ended.
	Do       func(done <-chan struct{}, f func(raft.Time)) bool
	Post     func(f func(raft.Time)) bool // runs something there soon
	Header   func() trace.Header          // what the node is a source of
	Clock    func() raft.Time
	Patience time.Duration // a hub that takes no frame for so long is cut off
	Sockets  *wsconn.Sockets
	// Connections counts the hubs that listen.
	Connections interface {
		Inc()
		Dec()
	}
}

// ServeHTTP sends a wire.Header, then the frames of a wire.StreamEncoder. A key frame comes first,
// after all that the incarnation has told if it began not long ago.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set(wire.HeaderCalm, "1")
	conn, done := h.Sockets.Accept(w, r, 1<<10, wsconn.Listener())
	if conn == nil {
		return
	}
	defer done()
	h.Connections.Inc()
	defer h.Connections.Dec()
	sub := NewSubscriber()
	ctx := h.listen(h.Sockets.Live, conn, sub)
	if !h.subscribe(ctx, sub) {
		return
	}
	defer h.Recorder.Streams.Done()
	defer h.Post(func(raft.Time) { h.Recorder.Unsubscribe(sub) })
	frame := wire.Append(nil, 0, wire.Header{Header: h.Header()})
	if err := h.write(ctx, conn, websocket.MessageBinary, frame); err != nil {
		return
	}
	kept, _ := h.Recorder.Past.Since(0)
	if len(kept) > 0 && r.Header.Get(wire.HeaderPast) != "" {
		if err := h.write(ctx, conn, websocket.MessageText, history.Encode(kept)); err != nil {
			return
		}
	}
	h.pump(ctx, conn, sub)
}

// subscribe subscribes on the node loop, and reports whether it has. If ctx ends while the loop is
// busy, the subscription must not happen later, because nobody would end it.
func (h *Handler) subscribe(ctx context.Context, sub *Subscriber) (subscribed bool) {
	var once sync.Once
	h.Do(ctx.Done(), func(raft.Time) {
		once.Do(func() {
			h.Recorder.Subscribe(sub)
			subscribed = true
		})
	})
	once.Do(func() {}) // prevents the subscription, or waits until it is complete
	return subscribed
}

// pump sends what gathers until the hub goes away or the node has told its last event.
func (h *Handler) pump(ctx context.Context, conn *websocket.Conn, sub *Subscriber) {
	var frame []byte
	pace, calm := time.NewTicker(streamPace), time.NewTicker(calmPace)
	defer pace.Stop()
	defer calm.Stop()
	for {
		select {
		case <-sub.Woken():
		case <-calm.C:
		case <-ctx.Done():
			return
		}
		var over bool
		if frame, over = sub.Take(frame); len(frame) > 0 {
			wire.SetStreamClock(frame, h.Clock())
			if err := h.write(ctx, conn, websocket.MessageBinary, frame); err != nil {
				return
			}
		}
		if sub.Behind() {
			h.Post(func(raft.Time) { h.Recorder.CatchUp(sub) })
		}
		if over {
			_ = conn.Close(websocket.StatusNormalClosure, "the node has stopped") // it may be gone
			return
		}
		select {
		case <-pace.C:
		case <-ctx.Done():
			return
		}
	}
}

// write sends a message. A hub that does not read for too long is cut off.
func (h *Handler) write(ctx context.Context, conn *websocket.Conn, kind websocket.MessageType,
	message []byte) error {
	ctx, cancel := context.WithTimeout(ctx, h.Patience)
	defer cancel()
	return conn.Write(ctx, kind, message)
}
