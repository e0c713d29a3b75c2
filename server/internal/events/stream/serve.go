package stream

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/historyjson"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// flushInterval is the minimum time between frames. Events are batched in the meantime.
const flushInterval = 2 * time.Millisecond

// Handler serves GET /v1/stream, the websocket that streams a node's events. The usual client is a
// hub (package hub), which merges the streams of all servers for the web UI.
type Handler struct {
	Recorder *Recorder
	// Do runs f on the node loop and waits for it to finish. It returns false if done is closed
	// first or the loop has stopped.
	Do           func(done <-chan struct{}, f func(raft.Time)) bool
	Post         func(f func(raft.Time)) bool // schedules f on the node loop
	Header       func() trace.Header          // describes the node and its cluster
	Clock        func() raft.Time
	WriteTimeout time.Duration // a client is disconnected if a write takes longer
	Sockets      *wsconn.Sockets
	// Annotate may change the events of each frame before it is sent. It runs off the node loop,
	// and may be nil.
	Annotate func([]framing.StreamItem)
	// Connections is a gauge of the connected clients.
	Connections interface {
		Inc()
		Dec()
	}
}

// ServeHTTP upgrades the request to a websocket, and streams the node's events on it. The client
// receives, in this order:
//
//  1. A framing.Header, which describes the node and its cluster.
//  2. The history of important events, if the request asks for it with wire.HeaderPast.
//  3. All events since startup, if the node started recently.
//  4. The node's full current state (a trace.KeyFrame).
//  5. Each new event as it occurs.
//
// Items 3 to 5 are encoded by a framing.StreamEncoder. Revisions of item 2 follow as text messages.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set(framing.HeaderCalm, "1")
	conn, done := h.Sockets.Accept(w, r, 1<<10, wsconn.ForStream())
	if conn == nil {
		return
	}
	defer done()
	h.Connections.Inc()
	defer h.Connections.Dec()
	sub := NewSubscriber()
	ctx := h.readControl(h.Sockets.Live, conn, sub)
	if !h.subscribe(ctx, sub) {
		return
	}
	defer h.Recorder.Streams.Done()
	defer h.Post(func(raft.Time) { h.Recorder.Unsubscribe(sub) })
	frame := framing.Append(nil, 0, framing.Header{Header: h.Header()})
	if err := h.write(ctx, conn, websocket.MessageBinary, frame); err != nil {
		return
	}
	h.pump(ctx, conn, sub, r.Header.Get(framing.HeaderPast) != "")
}

// writeHistory sends the part of the event history that is newer than a version, and returns the
// current version. An update has only measurements, because the client can derive all other events
// from the stream.
func (h *Handler) writeHistory(ctx context.Context, conn *websocket.Conn,
	after uint64) (uint64, error) {
	events, version := h.Recorder.History.Since(after)
	if after > 0 {
		events = slices.DeleteFunc(events, func(e history.Event) bool { return e.Until == 0 })
	}
	if len(events) == 0 {
		return version, nil
	}
	return version, h.write(ctx, conn, websocket.MessageText, historyjson.Encode(events))
}

// subscribe registers sub with the Recorder, on the node loop, and reports whether it did. If ctx
// is canceled while the registration is still queued, the registration is skipped, because nothing
// would ever unsubscribe sub.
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

// pump writes buffered events to conn until the client disconnects or the node stops.
func (h *Handler) pump(ctx context.Context, conn *websocket.Conn, sub *Subscriber, past bool) {
	var frame []byte
	var historyVersion uint64
	var codec transcoder
	flush, idleFlush := time.NewTicker(flushInterval), time.NewTicker(idleFlushInterval)
	defer flush.Stop()
	defer idleFlush.Stop()

	for {
		var err error
		if past {
			historyVersion, err = h.writeHistory(ctx, conn, historyVersion)
		}
		if err != nil {
			return
		}

		select {
		case <-sub.Ready():
		case <-idleFlush.C:
		case <-ctx.Done():
			return
		}

		var last bool
		frame, last = sub.Take(frame)
		if len(frame) > 0 {
			if frame, err = codec.rewrite(frame, h.Annotate); err != nil {
				return // the client could not have decoded the frame either
			}
			framing.SetStreamClock(frame, h.Clock())
			if err := h.write(ctx, conn, websocket.MessageBinary, frame); err != nil {
				return
			}
		}

		if sub.Behind() {
			h.Post(func(raft.Time) { h.Recorder.CatchUp(sub) })
		}
		if last {
			// an error only means that the client has already disconnected
			_ = conn.Close(websocket.StatusNormalClosure, "the node has stopped")
			return
		}

		select {
		case <-flush.C:
		case <-ctx.Done():
			return
		}
	}
}

// write sends one websocket message. The connection is closed if the write times out.
func (h *Handler) write(ctx context.Context, conn *websocket.Conn, kind websocket.MessageType,
	message []byte) error {
	ctx, cancel := context.WithTimeout(ctx, h.WriteTimeout)
	defer cancel()
	return conn.Write(ctx, kind, message)
}
