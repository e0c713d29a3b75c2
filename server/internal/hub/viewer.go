package hub

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/viewerconn"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// The bounds of a viewer.
const (
	writeTime   = 10 * time.Second
	resumeAt    = 256 << 10 // bytes of credit with which a viewer that missed events goes on
	mostCredit  = 16 << 20
	mostQueued  = 256 // frames
	mostViewers = 1000
	actTime     = 5 * time.Second
)

// Visitor is a viewer that wants to connect.
type Visitor struct {
	Request *http.Request
	Token   string // what its first frame brought
}

// viewer is one connection. The loop fills its queue, a goroutine of its own empties it.
type viewer struct {
	hub    *Hub
	conn   *websocket.Conn
	stream uint64
	why    string // it may not act; empty if it may
	asides bool   // it wants to be told what is no event, see aside
	whole  bool   // it wants every event, whatever that costs the servers
	lean   bool   // it needs no old entries in periodic key frames

	visitor Visitor // for Config.Guard and Config.May

	from    framing.Place // it has been there
	resumes bool          // it goes on from there

	// These belong to the hub's loop.
	credit int64
	missed uint64
	behind bool
	need   int64  // the credit with which it goes on when it is behind
	sieve  *sieve // it was further than this hub; nil for most
	// missedHistory is set if a new history began while the viewer was behind. Without that event,
	// a recording would mix the terms of two clusters.
	missedHistory *trace.NewHistory
	// mayLackEntries is set from when it resumes a stream of another hub until it gets old entries.
	mayLackEntries bool

	mu    sync.Mutex
	queue []item
	over  string // nothing more will come; why
	wake  chan struct{}
}

// item is what waits for a viewer: a frame, or an errand that makes frames.
type item struct {
	frame  []byte
	text   bool // and not binary
	errand *errand
}

// ServeHTTP serves the websocket /v1/watch. It authorizes viewers as Config.Guard describes. The
// Host and Origin headers must be checked by Guard.Wrap, as they are after Server.Mount.
func (h *Hub) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !h.enter() {
		http.Error(w, "the server is shutting down", http.StatusServiceUnavailable)
		return
	}
	defer h.viewing.Done()
	heart := wsconn.ForBrowser(r)
	conn, err := websocket.Accept(w, r, &websocket.AcceptOptions{InsecureSkipVerify: true,
		OnPingReceived: heart.OnPing, OnPongReceived: heart.OnPong})
	if err != nil {
		return // Accept has answered
	}
	defer conn.CloseNow()
	v := &viewer{hub: h, conn: conn, wake: make(chan struct{}, 1),
		asides: r.URL.Query().Has("aside"), whole: r.URL.Query().Has("all"),
		lean: r.URL.Query().Has(viewerconn.LeanParameter)}
	v.stream, err = viewerconn.Greet(h.ctx, conn, h.most.hello, func(hello framing.Hello) error {
		v.credit = int64(min(hello.Credit, mostCredit))
		v.from, v.resumes = hello.Resumes()
		v.visitor = Visitor{Request: r, Token: hello.Token}
		return h.access(v.visitor).Admit()
	})
	if err != nil {
		v.refuse(err)
		return
	}
	v.why = h.commandRefusal(v.visitor)
	watching, stop := context.WithCancel(h.ctx)
	var watch sync.WaitGroup
	watch.Go(func() { heart.Watch(watching, conn) })
	watch.Go(func() { v.endWhenRevoked(watching) })
	h.serve(v)
	stop()
	watch.Wait()
}

// serve shows the cluster to a viewer that has said what it wants, until one of the two goes.
func (h *Hub) serve(v *viewer) {
	ctx, cancel := context.WithCancel(context.Background())
	stop := context.AfterFunc(h.ctx, func() { time.AfterFunc(h.most.close, cancel) })
	written := make(chan struct{})
	go func() {
		defer close(written)
		defer cancel()
		v.write(ctx)
	}()
	h.awaitEpoch()
	if h.do(func() { h.join(v) }) {
		if err := v.read(ctx); err != nil {
			v.refuse(err)
		}
		h.do(func() { h.leave(v) })
	}
	cancel()
	stop()
	<-written
}

func (v *viewer) refuse(why error) { viewerconn.Refuse(v.conn, v.stream, v.hub.most.close, why) }

// read handles the viewer's frames until it leaves.
func (v *viewer) read(ctx context.Context) error {
	return viewerconn.Serve(ctx, v.conn, v.stream, viewerconn.Handlers{
		Grant: func(bytes uint64) { v.hub.do(func() { v.hub.grant(v, bytes) }) },
		Act:   func(cmd trace.Command) { v.act(ctx, cmd) },
		Reply: func(b framing.Body) { v.offer(item{frame: framing.Append(nil, v.stream, b)}) },
	})
}

// act carries out a command, or refuses it. The answer goes to this viewer alone: tickets are its
// own.
func (v *viewer) act(ctx context.Context, cmd trace.Command) {
	why := v.why
	if why == "" {
		why = v.hub.commandRefusal(v.visitor) // its token may have been revoked since
	}
	if why == "" && v.hub.cfg.Act == nil {
		why = "this cluster cannot be changed from here"
	}
	if why == "" {
		ctx, cancel := context.WithTimeout(ctx, actTime)
		defer cancel()
		if err := v.hub.cfg.Act(ctx, cmd); err != nil {
			why = err.Error()
		}
	}
	v.hub.do(func() { v.hub.answer(v, cmd.ID, why) })
}

// write empties the queue. A viewer that takes nothing for long is let go.
func (v *viewer) write(ctx context.Context) {
	for {
		select {
		case <-v.wake:
		case <-ctx.Done():
			return
		}
		v.mu.Lock()
		queue, over := v.queue, v.over
		v.queue = nil
		v.mu.Unlock()
		for i := range queue {
			if err := v.bring(ctx, &queue[i]); err != nil {
				return
			}
			queue[i] = item{}
		}
		if over != "" {
			defer context.AfterFunc(ctx, func() { _ = v.conn.CloseNow() })()
			_ = v.conn.Close(websocket.StatusGoingAway, over)
			return
		}
	}
}

// bring writes what an item is. Credit that an errand did not need goes back.
func (v *viewer) bring(ctx context.Context, it *item) error {
	kind := websocket.MessageBinary
	if it.text {
		kind = websocket.MessageText
	}
	send := func(frame []byte) error {
		ctx, cancel := context.WithTimeout(ctx, writeTime)
		defer cancel()
		return v.conn.Write(ctx, kind, frame)
	}
	if it.errand == nil {
		return send(it.frame)
	}
	sent, err := it.errand.frames(v.stream, send)
	if rest := it.errand.credit - sent; err == nil && rest > 0 {
		v.hub.do(func() { v.hub.grant(v, uint64(rest)) })
	}
	return err
}

// full reports whether nothing more can be offered.
func (v *viewer) full() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return len(v.queue) >= mostQueued || v.over != ""
}

// offer puts an item into the queue; false when it is full.
func (v *viewer) offer(it item) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(v.queue) >= mostQueued || v.over != "" {
		return false
	}
	v.queue = append(v.queue, it)
	v.poke()
	return true
}

func (v *viewer) poke() {
	select {
	case v.wake <- struct{}{}:
	default:
	}
}

// end says why nothing more will come.
func (v *viewer) end(why string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.over == "" {
		v.queue = append(v.queue, item{frame: framing.Append(nil, v.stream, framing.End{Why: why})})
		v.over = why
	}
	v.poke()
}
