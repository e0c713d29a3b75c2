package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/events/viewerconn"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/server/wire"
)

// Watcher subscribes to a cluster's event stream over a WebSocket, and reconnects when the
// connection is lost.
type Watcher struct {
	*Cluster
	Log     io.Writer
	All     bool         // disable sampling of events on busy servers
	Consume func() error // called after each frame to drain Stream
	// Aside, if set, requests and receives the JSON frames with the event history and metrics.
	Aside func(text []byte) error
	// RepeatEntries requests the newest log entries in every periodic key frame. A consumer that
	// remembers entries does not need that.
	RepeatEntries bool
	// Hung, if set, is called by Follow when the server that it reads from hangs. It also makes the
	// Watcher fail over sooner, which suits a live view but may cost a recording some events.
	Hung func(raft.NodeID)

	// State is the cluster's state according to the events that Consume has taken. Run needs it to
	// notice that the events of a member are missing, and does not move without it.
	State *trace.State

	Stream *framing.Remote
	Server raft.NodeID // the server that delivers the stream; 0 for 'raftarium run' or a relay
	conn   *websocket.Conn
	// connected reports whether the current connection has delivered the stream's header.
	connected bool
	frames    atomic.Uint64 // counts the frames received
	progress  atomic.Uint64 // counts the parts of frames received
	// needsKeyFrame reports whether the last connection has ended with ErrKeyFrame.
	needsKeyFrame bool

	// Disconnected is set by Run from the loss of a connection until events arrive again.
	Disconnected bool

	// Only Run uses these.
	mover     Mover
	checkMove func() error // called after Consume
}

const (
	// dialTimeout limits the WebSocket handshake when reconnecting, and each liveness check.
	dialTimeout = 2 * time.Second
	redialPause = 500 * time.Millisecond
	// idleTimeout is how long a server may send nothing before its liveness is checked.
	idleTimeout = time.Second
	// These replace idleTimeout and the timeout of the check if Watcher.Hung is set. A hub sends a
	// frame every 100 ms, even if the cluster is idle.
	liveIdleTimeout  = 200 * time.Millisecond
	liveCheckTimeout = 600 * time.Millisecond
)

// OutputError wraps an error from Watcher.Consume that stops the Watcher, because reconnecting
// would not help.
type OutputError struct{ Err error }

// Error returns the text of the wrapped error.
func (e OutputError) Error() string { return e.Err.Error() }

// errFrozen reports that a server has stopped responding although its connection is still open.
var errFrozen = errors.New("it does not respond")

// watch streams events from one server until the connection ends. If the server denies the stream,
// watch tries once more with another token. It repeats that after each later rotation.
func (w *Watcher) watch(ctx context.Context, p *endpoint.Pool, address string) error {
	for retried := false; ; retried = true {
		frames := w.frames.Load()
		token, err := w.stream(ctx, p, address)
		deniedAgain := retried && w.frames.Load() == frames
		if !errors.Is(err, errDenied) || deniedAgain || !p.ReplaceToken(token) {
			return err
		}
	}
}

// stream opens one connection, and receives events until it ends. It returns the token that it
// used.
func (w *Watcher) stream(ctx context.Context, p *endpoint.Pool, address string) (string, error) {
	limit := dialTimeout
	if !w.Stream.Ready() {
		limit = w.Timeout
	}
	begun := time.Now()
	dialing, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	conn, resp, err := websocket.Dial(dialing, p.URL(address, w.path()),
		&websocket.DialOptions{HTTPClient: p.HTTP, HTTPHeader: p.Header()})
	if err == nil {
		defer func() { _ = conn.CloseNow() }() // the close handshake is not needed
	}
	if resp != nil && resp.StatusCode == http.StatusUnauthorized {
		err = errDenied
	}
	if resp != nil { // a server of another cluster rejects the handshake
		err = cmp.Or(p.Verify(dialing, address, resp.Header.Get(wire.HeaderCluster)), err)
	}
	token := p.Token()
	if err != nil {
		return token, err
	}
	conn.SetReadLimit(framing.MaxDown)
	w.conn = conn
	w.Stream.Hello(token)
	w.Stream.Open("")

	ctx, leave := context.WithCancelCause(ctx)
	var monitor sync.WaitGroup
	defer monitor.Wait()
	defer leave(nil)
	handshake := time.Since(begun)
	monitor.Go(func() { leave(w.monitor(ctx, p, address, handshake)) })
	err = w.receive(ctx, address)
	return token, cmp.Or(context.Cause(ctx), err)
}

// receive feeds frames from the connection into Stream, and calls Consume after each.
func (w *Watcher) receive(ctx context.Context, address string) error {
	first := !w.Stream.Ready()
	for {
		kind, frame, err := wsconn.ReadCounting(ctx, w.conn, &w.progress)
		if err == nil && isDenial(frame) {
			return errDenied
		}
		if err == nil && kind == websocket.MessageText && w.Aside != nil {
			err = w.Aside(frame)
		} else if err == nil {
			err = w.Stream.Feed(frame)
		}
		if err != nil {
			return err
		}

		w.frames.Add(1)
		if w.Stream.Ready() && !w.connected {
			w.connected = true
			w.logConnected(first, address)
		}

		if err := w.Consume(); err != nil {
			return err
		}
		if w.checkMove == nil {
			continue
		}
		if err := w.checkMove(); err != nil {
			return err
		}
	}
}

// path returns the path and query of the stream.
func (w *Watcher) path() string {
	var parameters []string
	if w.All {
		parameters = append(parameters, "all")
	}
	if w.Aside != nil {
		parameters = append(parameters, "aside")
	}
	if !w.RepeatEntries {
		parameters = append(parameters, viewerconn.LeanParameter)
	}
	stream := url.URL{Path: "/v1/watch", RawQuery: strings.Join(parameters, "&")}
	return stream.String()
}

// monitor returns errFrozen when the server neither sends frames nor responds to a request. A
// suspended or hung server keeps its connections open, so a read from the stream would just block
// forever. handshake is how long it took to connect, and so measures how slow the link is.
func (w *Watcher) monitor(ctx context.Context, p *endpoint.Pool, address string,
	handshake time.Duration) error {
	idle, check := idleTimeout, w.Round(0)
	check.Timeout = dialTimeout
	if w.Hung != nil {
		idle, check.Timeout = liveIdleTimeout, min(liveCheckTimeout+3*handshake, dialTimeout)
	}
	for seen := w.progress.Load(); timeutil.Sleep(ctx, idle); seen = w.progress.Load() {
		if w.progress.Load() != seen {
			continue
		}
		// The pool remembers a timeout in a round, so the failover does not wait for this server.
		err := p.ProbeAll(ctx, []string{address}, check)[0].Err
		// If this process was suspended, frames may be waiting to be read.
		if errors.Is(err, context.DeadlineExceeded) && timeutil.Sleep(ctx, liveIdleTimeout/2) &&
			w.progress.Load() == seen {
			return errFrozen
		}
	}
	return ctx.Err()
}

// logConnected reports that the stream has started or resumed.
func (w *Watcher) logConnected(first bool, address string) {
	if first {
		fmt.Fprintf(w.Log, "Watching %s. Ctrl-C ends this.\n",
			humanize.Count(len(w.Stream.Header().Members), "server"))
		return
	}
	if !w.needsKeyFrame { // that reconnection is the second step of a move
		fmt.Fprintf(w.Log, "raftarium: connected to %s\n", address)
	}
}
