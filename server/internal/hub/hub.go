// Package hub merges the events of all servers of a live cluster into one order, checks them, and
// sends them to viewers. Events come in and frames go out. A viewer that is too slow is told what
// it missed; it never slows a server.
//
// Package server/hub offers programs the part of it that shows a cluster of Raftarium servers.
package hub

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
)

// The rhythm of a hub.
const (
	tick         = 10 * time.Millisecond  // events of that long leave in one frame
	calmTick     = 250 * time.Millisecond // the same without viewers
	pulse        = 100 * time.Millisecond // at least so often viewers learn how far it is
	slack        = 20 * raft.Millisecond  // viewers are told that much less than how far it is
	keyFrameTime = 5 * raft.Second        // at least so often, and after
	keyFrameSize = 2 << 20                // that many bytes, viewers get a key frame
	keyBodies    = 1 << 20                // bytes of entries in it; see entries.go
	batchSize    = 512 << 10              // bytes of events that make a frame before the tick
	silence      = 700 * raft.Millisecond // without a stream, a node counts as silent
	crashWait    = raft.Second            // a crash waits so long for the end of the node's stream
)

// limits bound how long others may take.
type limits struct {
	hello time.Duration // a viewer, to say what it wants
	ping  time.Duration // a node that tells nothing, to answer a ping
	stall time.Duration // the same, before it is shown as silent
	close time.Duration // viewers, to hear that the hub ends
}

// usual are the limits where nothing is said of them.
func usual() limits {
	return limits{hello: 5 * time.Second, ping: 2 * time.Second,
		stall: 900 * time.Millisecond, close: time.Second}
}

// Lag is how far viewers should stay behind the newest event. By then the outcome of nearly every
// message is known when it is drawn.
const Lag = 400 * raft.Millisecond

// Config holds the settings of a hub.
type Config struct {
	Cluster uuid.UUID
	Members []trace.Member  // with their addresses
	Group   string          // whose events these are; empty for the first Raft group
	Groups  func() []string // the names of all groups, for pages; nil for none
	Secret  string          // opens the nodes' streams; it is proved, not sent
	// Secrets replaces Secret if it is not nil, and follows rotations, as Server.Secrets does.
	Secrets func() []string
	// Dial opens a connection to a node, as Server.Dial does. Nil means net.Dialer.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// TLS returns how the next connection to a node is encrypted; nil for no encryption.
	TLS     func() *tls.Config
	Store   string
	Machine string
	Title   string
	Build   string
	Raft    raft.Config // the time-outs, for the header

	// Engine names what the cluster runs, if that is not this program. Viewers see what is told
	// with Found, and with Streams also the event streams of the members that have an address.
	Engine  string
	Streams bool
	// Translate changes what such a stream tells before anybody sees it; nil for nothing. Several
	// goroutines may call it at once.
	Translate func(*framing.StreamItem)
	// TranslateText does that with what they tell of the past, in JSON.
	TranslateText func([]byte) []byte
	// Tapped says that the messages of those without streams are told with Found, too.
	Tapped bool
	// Caps are what Act can do; 0 means what a supervisor can.
	Caps trace.Caps

	// AwaitViewer delays the events that nodes replay from before the hub's start until a viewer is
	// connected, for a few seconds at most. Set it if the hub is started for its first viewer.
	AwaitViewer bool

	// Metrics returns the metrics of a member. Nil means GET /metrics at its address, with the
	// secret.
	Metrics func(context.Context, trace.Member) ([]byte, error)

	// Guard restricts the stream to viewers that may read keys, and ends it when their token is
	// revoked. If it is nil, a hub that is mounted on a Server uses that server's guard. Any other
	// hub then serves only clients on its own machine, and no pages of other origins.
	Guard *authz.Guard

	// Act carries out the command of a viewer. The error is shown to the viewer. Nil means that no
	// viewer may act.
	Act func(context.Context, trace.Command) error
	// May returns why a viewer may not act, judged by its token and the origin of its page; empty
	// if it may. It is asked again before each command, because tokens can be revoked.
	May func(v Visitor) (why string)
	Log *slog.Logger
}

// Hub merges the event streams of all nodes and sends them to viewers. It runs from New until
// Close.
type Hub struct {
	cfg    Config
	signer hmacauth.Signer
	most   limits
	header trace.Header
	boot   uint32 // EventID.Boot of the hub's own events: its start time, in Unix seconds
	work   chan func()
	ctx    context.Context
	cancel context.CancelFunc
	wait   sync.WaitGroup

	doors   sync.Mutex // closed is changed, and viewing added to, behind it
	closed  bool
	viewing sync.WaitGroup

	epochFixed chan struct{} // closed by fixEpoch

	// The rest belongs to the loop.
	epoch     time.Time // time 0
	startedAt raft.Time // when the hub started; earlier events are replayed
	merger    trace.Merger
	held      []heldFrame // frames that wait for the replays of other nodes; see latestart.go
	state     trace.State
	bodies    trace.Bodies
	cuts      cutReports
	checker   *check.Checker
	enc       trace.Encoder
	popped    []trace.Event
	frame     []byte
	events    uint64 // in the frame
	first     uint64 // run events before it
	told      [3]uint64
	given     raft.Time // no event that leaves has an earlier time
	viewers   []*viewer
	ingests   map[raft.NodeID]*ingest
	lastKey   raft.Time
	sinceKey  int
	busyUntil raft.Time // a second after a node last sampled its events
	lastSent  time.Time
	history   backlog
	place     framing.Place   // how far what viewers were told goes
	keyPlace  framing.Place   // how far it went at the last key frame
	owed      bool            // the key frame that is made tells what no event did
	settling  []chan struct{} // closed when no node tells anything any more

	periodicKey trace.EventID // the periodic key frame in frame, if it has one

	reads    []read        // of which the servers have not told yet
	results  []trace.Event // results of viewers' requests that are not yet published
	gauges   scraper
	pastTold uint64    // how far viewers know the past
	pastNext raft.Time // not before this they are told more of it

	past    history.Ring                // the important events, for viewers that come later
	view    atomic.Pointer[trace.State] // a copy for those who ask for the state
	watched atomic.Bool                 // there are viewers, or somebody waits in Settle
	whole   atomic.Bool                 // one of them wants every event
}

// New starts a hub for a cluster. Its time 0 is now or, if servers replay earlier events, shortly
// before the first of those.
func New(cfg Config) *Hub { return newAt(cfg, time.Now(), usual()) }

func newAt(cfg Config, epoch time.Time, most limits) *Hub {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	ctx, cancel := context.WithCancel(context.Background())
	h := &Hub{cfg: cfg, epoch: epoch, most: most, work: make(chan func(), 256), ctx: ctx,
		cancel: cancel, ingests: map[raft.NodeID]*ingest{}, cuts: cutReports{},
		boot: uint32(epoch.Unix()), epochFixed: make(chan struct{})}
	h.signer.Secret, h.signer.Secrets = cfg.Secret, cfg.Secrets
	h.past.Capacity = history.ClusterCapacity
	h.header = trace.Header{Major: trace.Major, Minor: trace.Minor, Kind: trace.Live,
		Engine: "raftarium", Build: cfg.Build, Origin: "empty", Title: cfg.Title,
		Cluster: cfg.Cluster, Members: cfg.Members, Clock: trace.Running, Lag: Lag,
		Epoch: h.epoch.UnixMicro(), ElectionMin: cfg.Raft.ElectionMin,
		ElectionMax: cfg.Raft.ElectionMax, Heartbeat: cfg.Raft.Heartbeat, Store: cfg.Store,
		Machine: cfg.Machine}
	if cfg.Engine != "" {
		h.header.Engine = cfg.Engine
	}
	if !h.streams() {
		h.header.Caps, h.header.Lag = trace.Looked, polledLag
		if cfg.Tapped {
			h.header.Caps, h.header.Lag = trace.Looked|trace.Tapped, Lag
		}
	}
	h.checker = check.New(h.header)
	for _, m := range cfg.Members {
		h.state.Nodes = append(h.state.Nodes, trace.NodeState{ID: m.ID})
		if h.streams() && m.Address != "" {
			h.listen(m)
		}
	}
	h.publish()
	h.wait.Add(1)
	go h.loop()
	h.wait.Go(func() { h.signer.Maintain(ctx) })
	for _, in := range h.ingests {
		h.wait.Add(1)
		go in.run()
	}
	return h
}

// streams reports whether the members tell their events themselves.
func (h *Hub) streams() bool { return h.cfg.Engine == "" || h.cfg.Streams }

// Close ends the hub, informs its viewers, and waits until all its goroutines have ended.
func (h *Hub) Close() {
	h.doors.Lock()
	h.closed = true
	h.doors.Unlock()
	h.cancel()
	h.wait.Wait()
	h.viewing.Wait()
}

// enter counts a visitor in; false when the hub has ended.
func (h *Hub) enter() bool {
	h.doors.Lock()
	defer h.doors.Unlock()
	if h.closed {
		return false
	}
	h.viewing.Add(1)
	return true
}

// now returns the hub's current time. Only the loop may call it and timeOf.
func (h *Hub) now() raft.Time { return h.timeOf(time.Now()) }

func (h *Hub) timeOf(t time.Time) raft.Time { return raft.Time(t.Sub(h.epoch).Microseconds()) }

// do lets the loop run f; false when the hub has ended.
func (h *Hub) do(f func()) bool {
	select {
	case h.work <- f:
		return true
	case <-h.ctx.Done():
		return false
	}
}

// loop owns the hub's state.
func (h *Hub) loop() {
	defer h.wait.Done()
	t := time.NewTicker(calmTick)
	defer t.Stop()
	for {
		select {
		case f := <-h.work:
			f()
			if !h.watched.Load() && len(h.work) == 0 {
				h.advance() // the next tick may be far
			}
		case <-t.C:
			h.advance()
		case <-h.ctx.Done():
			for _, v := range h.viewers {
				v.end("the server is shutting down")
			}
			return
		}
		h.setPace(t)
	}
}

// setPace ticks more slowly while there are no viewers, and nobody waits for the last events. It
// also tells the nodes, which then send fewer frames.
func (h *Hub) setPace(t *time.Ticker) {
	watched := len(h.viewers) > 0 || len(h.settling) > 0
	whole := slices.ContainsFunc(h.viewers, func(v *viewer) bool { return v.whole })
	if h.watched.Swap(watched) == watched && h.whole.Load() == whole {
		return
	}
	h.whole.Store(whole)
	if t.Reset(calmTick); watched {
		t.Reset(tick)
	}
	for _, in := range h.ingests {
		in.paceChanged()
	}
}

// advance takes what has its place in the order by now, and sends it.
func (h *Hub) advance() {
	now := h.now()
	for _, m := range h.cfg.Members {
		if in := h.ingests[m.ID]; in != nil {
			in.look(now)
		}
	}
	h.mergeReplays()
	now = h.now() // the epoch may have moved
	if h.watched.Load() {
		h.pop(now, slack) // a slow-motion replay shows the times of events, so they must be exact
	} else {
		h.pop(now, 0)
	}
	h.updateVisibility()
	h.send(now)
	h.broadcastHistory(now)
	h.maybeScrape(now)
	h.goOn()
	if len(h.settling) > 0 && h.settled() {
		h.flush()
		for _, c := range h.settling {
			close(c)
		}
		h.settling = nil
	}
}

// pop takes the merged events that are at least delay old.
func (h *Hub) pop(now, delay raft.Time) {
	h.popped = h.merger.PopDelayed(now, delay, h.popped[:0])
	for i := range h.popped {
		h.publishResults(h.popped[i].At)
		h.take(&h.popped[i])
		if len(h.frame) >= batchSize {
			h.flush()
		}
	}
	clear(h.popped)
	h.publishResults(now - resultDelay)
}

// settled reports whether all streams have ended and all that they told has been sent.
func (h *Hub) settled() bool {
	for _, m := range h.cfg.Members {
		if in := h.ingests[m.ID]; in != nil && in.up {
			return false
		}
	}
	return h.merger.Held() == 0 && len(h.held) == 0
}

// Settle waits until viewers have received the last events of nodes that have ended, but not longer
// than most.
func (h *Hub) Settle(most time.Duration) {
	done := make(chan struct{})
	h.do(func() { h.settling = append(h.settling, done) })
	select {
	case <-done:
	case <-time.After(most):
	case <-h.ctx.Done():
	}
}

// State returns a copy of the cluster's state as far as the hub knows it, at most one tick old.
// Messages on their way and requests are left out.
func (h *Hub) State() *trace.State { return h.view.Load() }

func (h *Hub) publish() {
	s := h.state
	s.Flights, s.Requests = nil, nil
	h.view.Store(s.Clone())
}
