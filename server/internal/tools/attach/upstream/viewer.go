package upstream

import (
	"cmp"
	"context"
	"errors"
	"math"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/events/viewerconn"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/tools/control"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	helloTimeout = 5 * time.Second
	closeTimeout = time.Second
	writeTimeout = 10 * time.Second
	maxGrant     = 16 << 20 // bytes of credit that one frame can grant
	maxBatch     = 1024     // events in a frame
)

// viewer is the connection to one browser. Events are decoded and encoded again, because the
// Watcher converts the times of each server to those of the first. The browser therefore sees one
// continuous stream across failovers.
type viewer struct {
	conn    *websocket.Conn
	stream  uint64
	credit  atomic.Int64  // bytes of events that may still be sent
	granted chan struct{} // signalled when credit has grown

	// controller carries out the viewer's commands. If it is nil, readOnly is the reason.
	controller *controller
	readOnly   string

	// Only the Watcher's goroutine uses these.
	header *trace.Header // the last one that was sent
	batch  []trace.Event
	lost   lostServers
	absent absences
	mover  remote.Mover

	mu      sync.Mutex // keeps the relay's own events in order with relayed events
	sent    uint64     // the number of events sent
	reached raft.Time  // all events up to this time have been sent
	latest  raft.Time  // the time of the last event sent

	epoch     raft.Time // the wall-clock time at which the stream's time is 0
	reachedAt time.Time // when reached last advanced
	requests  requests
	picture   picture
}

// Serve serves the websocket /v1/watch of a Raft group; "" is the first group.
func (c *Cluster) Serve(w http.ResponseWriter, req *http.Request, group string) {
	if !c.enter() {
		http.Error(w, "the server is shutting down", http.StatusServiceUnavailable)
		return
	}
	defer c.running.Done()
	pool := c.pool
	if group == wire.FirstGroup {
		group = ""
	}
	if group != "" {
		var err error
		if pool, err = c.groupPool(group); err != nil {
			respond.WriteProblem(w, respond.BadRequest(err.Error()))
			return
		}
		defer pool.HTTP.CloseIdleConnections()
	}
	keepalive := wsconn.ForBrowser(req)
	conn, err := websocket.Accept(w, req, &websocket.AcceptOptions{
		OnPingReceived: keepalive.OnPing, OnPongReceived: keepalive.OnPong})
	if err != nil {
		return // Accept has responded
	}
	defer conn.CloseNow()
	v := &viewer{conn: conn, granted: make(chan struct{}, 1), lost: lostServers{},
		absent: absences{}, batch: make([]trace.Event, 0, maxBatch)}

	ctx, cancel := context.WithCancel(c.ctx)
	var helpers sync.WaitGroup
	defer helpers.Wait()
	defer cancel()
	var from framing.Place
	v.stream, err = viewerconn.Greet(ctx, conn, helloTimeout, func(hello framing.Hello) error {
		access := authz.NewViewer(nil, req, hello.Token)
		v.grant(hello.Credit)
		v.readOnly = c.readOnlyReason(access)
		from, _ = hello.Resumes()
		return access.Admit()
	})
	if err != nil {
		viewerconn.Refuse(conn, v.stream, closeTimeout, err)
		return
	}
	helpers.Go(func() { keepalive.Watch(ctx, conn) })
	if v.readOnly == "" {
		v.controller = c.controller(ctx, group, pool)
		defer v.controller.users.Add(-1)
	}
	helpers.Go(func() { v.read(ctx); cancel() })
	c.relay(ctx, v, pool, req.URL.Query(), from)
}

// relay sends the cluster's events to a viewer, until it leaves or no server delivers them.
func (c *Cluster) relay(ctx context.Context, v *viewer, pool *endpoint.Pool, query url.Values,
	from framing.Place) {
	watcher := c.newWatcher(pool)
	watcher.All = query.Has("all")
	watcher.RepeatEntries = !query.Has(viewerconn.LeanParameter)
	if query.Has("aside") {
		watcher.Aside = func(text []byte) error { return v.write(ctx, websocket.MessageText, text) }
	}

	watcher.Consume = func() error {
		if v.header == nil && watcher.Stream.Ready() {
			c.report(nil)
		}
		if err := v.forward(ctx, watcher); err != nil {
			return err
		}
		return c.checkMissing(ctx, v, pool, watcher.Server)
	}
	watcher.Hung = func(id raft.NodeID) { v.markStale(ctx, id) }

	err := watcher.Follow(ctx, from, func(id raft.NodeID) { v.lost[id] = watcher.Stream.Edge() })
	if errors.As(err, new(remote.TokenError)) {
		err = errors.New("the cluster no longer accepts the token; restart 'raftarium attach' " +
			"with a valid --token-file")
	}
	if ctx.Err() == nil && !errors.As(err, new(remote.OutputError)) {
		c.report(err)
		v.end(ctx, err)
	}
}

// checkMissing polls the servers while the viewer lacks the events of any. It reports those that
// respond, and returns the decision of the viewer's mover.
func (c *Cluster) checkMissing(ctx context.Context, v *viewer, pool *endpoint.Pool,
	current raft.NodeID) error {
	var r remote.Ranking
	v.mu.Lock()
	if remote.AllRunning(&v.picture.state) {
		v.mover.IgnoreEarlierRounds()
	} else {
		r = c.statusPoll(pool.Options().Group).Latest(c.ctx, pool, &c.running)
	}
	changes := v.absent.update(&v.picture, r)
	v.mu.Unlock()
	for _, change := range changes {
		if err := v.emit(ctx, change); err != nil {
			return err
		}
	}
	err := v.mover.Decide(current, r)
	if errors.Is(err, remote.ErrMove) {
		v.mu.Lock()
		v.picture.leave(current, r.Ranks)
		v.mu.Unlock()
	}
	return err
}

// read responds to the viewer's frames until it disconnects. A failed write closes the connection.
func (v *viewer) read(ctx context.Context) {
	err := viewerconn.Serve(ctx, v.conn, v.stream, viewerconn.Handlers{
		Grant: v.grant,
		Act:   func(cmd trace.Command) { _ = v.emit(ctx, v.act(ctx, cmd)) },
		Reply: func(b framing.Body) { _ = v.send(ctx, b) },
	})
	if err != nil {
		viewerconn.Refuse(v.conn, v.stream, closeTimeout, err)
	}
}

func (v *viewer) grant(bytes uint64) {
	v.credit.Add(int64(min(bytes, maxGrant)))
	select {
	case v.granted <- struct{}{}:
	default:
	}
}

// act carries out a command, and returns the event that accepts or refuses it.
func (v *viewer) act(ctx context.Context, cmd trace.Command) trace.Body {
	if v.controller == nil {
		return trace.Refused{Command: cmd.ID, Why: v.readOnly}
	}
	if err := v.controller.act(ctx, v, cmd); err != nil {
		return trace.Refused{Command: cmd.ID, Why: err.Error()}
	}
	return trace.Accepted{Command: cmd.ID}
}

// beginRequest starts the receipt for a request that is about to be sent. The caller must call done
// once, with the result.
func (v *viewer) beginRequest(invocation trace.Invoked) (done func(trace.Returned), err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if err := control.CheckWaiting(len(v.requests)); err != nil {
		return nil, err
	}
	sent := time.Now()
	r := &request{invocation: invocation, at: v.reached}
	if !v.reachedAt.IsZero() {
		r.at = streamTime(v.reached, sent.Sub(v.reachedAt), raft.Time(sent.UnixMicro())-v.epoch)
	}
	v.requests = append(v.requests, r)
	return func(result trace.Returned) {
		took := raft.Time(time.Since(sent).Microseconds())
		v.mu.Lock()
		defer v.mu.Unlock()
		r.result, r.took = &result, took
	}, nil
}

// emit sends an event of the relay's own.
func (v *viewer) emit(ctx context.Context, body trace.Body) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.sendEvents(ctx, []trace.Event{{At: max(v.latest, v.reached),
		ID:   trace.EventID{Node: trace.FirstHub + 1, Boot: 1, N: v.sent + 1},
		Body: body}})
}

// forward sends everything that the Watcher has received. It blocks while the viewer has no credit.
// The server then treats the relay like any slow viewer, and later reports what was missed.
func (v *viewer) forward(ctx context.Context, watcher *remote.Watcher) error {
	stream := watcher.Stream
	if !stream.Ready() {
		return nil
	}
	if err := v.sendHeader(ctx, stream.Header()); err != nil {
		return err
	}

	for {
		for v.credit.Load() <= 0 {
			select {
			case <-v.granted:
			case <-ctx.Done():
				return ctx.Err()
			}
		}

		events, reached, ended := stream.Next(math.MaxInt64, v.batch)
		v.mover.Observe(watcher.Server, events)

		var err error
		v.mu.Lock()
		if len(events) > 0 || reached > v.reached {
			merged := v.requests.merge(events, reached)
			v.reached, v.reachedAt = max(v.reached, reached), time.Now()
			v.epoch = raft.Time(v.header.Epoch)
			err = v.sendEvents(ctx, merged)
		}
		v.mu.Unlock()

		for _, id := range v.lost.silent(events, reached) {
			err = cmp.Or(err, v.emit(ctx, trace.Silent{Node: id}))
		}
		if err != nil || ended != nil || len(events) < maxBatch {
			return cmp.Or(err, ended)
		}
	}
}

// sendHeader sends the first header, and another one after a failover or when the viewer's
// permissions have changed. It removes the members' addresses, because the page would otherwise try
// to connect to them directly.
func (v *viewer) sendHeader(ctx context.Context, h trace.Header) error {
	h.Caps, h.Why = 0, v.readOnly
	if v.controller != nil {
		p := v.controller.permissions.Load()
		h.Caps, h.Why = p.caps, p.why
	}
	if was := v.header; was != nil && was.Title == h.Title && was.Caps == h.Caps &&
		was.Why == h.Why {
		return nil
	}
	h.Members = slices.Clone(h.Members)
	for i := range h.Members {
		h.Members[i].Address = ""
	}
	v.header = &h
	return v.send(ctx, framing.Header{Header: h})
}

// sendEvents sends events in one frame, or in several if they are large. The caller must hold
// v.mu.
func (v *viewer) sendEvents(ctx context.Context, events []trace.Event) error {
	body := framing.Events{First: v.sent, Reached: v.reached}
	var encoder trace.Encoder
	var rest []trace.Event
	for i := range events {
		if len(body.Bytes) > framing.MaxDown/4 {
			rest, body.Reached = events[i:], min(v.reached, v.latest)
			break
		}
		v.latest = max(v.latest, events[i].At)
		events[i].At = v.latest
		v.picture.relay(&events[i], func(ev *trace.Event) {
			body.Bytes = encoder.Append(body.Bytes, ev)
			body.N++
		})
	}
	v.sent += body.N
	frame := framing.Append(nil, v.stream, body)
	v.credit.Add(-int64(len(frame)))
	if err := v.write(ctx, websocket.MessageBinary, frame); err != nil || len(rest) == 0 {
		return err
	}
	return v.sendEvents(ctx, rest)
}

// end sends the viewer the reason for closing the stream, if it is still connected.
func (v *viewer) end(ctx context.Context, why error) {
	if v.send(ctx, framing.End{Why: why.Error()}) == nil {
		_ = v.conn.Close(websocket.StatusGoingAway, why.Error())
	}
}

func (v *viewer) send(ctx context.Context, body framing.Body) error {
	return v.write(ctx, websocket.MessageBinary, framing.Append(nil, v.stream, body))
}

// write writes one frame. Its error stops the Watcher.
func (v *viewer) write(ctx context.Context, kind websocket.MessageType, frame []byte) error {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	if err := v.conn.Write(ctx, kind, frame); err != nil {
		return remote.OutputError{Err: err}
	}
	return nil
}
