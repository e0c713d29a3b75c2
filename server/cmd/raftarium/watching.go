package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"
	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/wire"
)

// watcher receives the events of a cluster, and connects again when that is necessary.
type watcher struct {
	access
	remarks io.Writer
	all     bool         // it wants every event, also of busy servers
	take    func() error // takes the events that remote has, and may end the watching

	remote *wire.Remote
	conn   *websocket.Conn
	// connected reports whether the newest connection has shown the cluster.
	connected bool
	frames    atomic.Uint64 // counts the frames received
}

const (
	// dialTime bounds the websocket handshake, and each check of a server that sends nothing.
	dialTime    = 2 * time.Second
	redialPause = 500 * time.Millisecond
	// quietTime is how long a server may send nothing before its status is requested.
	quietTime = time.Second
)

// streamTimeout is the help text of --timeout for commands that run until they are stopped.
const streamTimeout = "how long to wait for the first connection, as 500ms or 1m"

// outputError reports that events could not be written. Reconnecting does not help.
type outputError struct{ error }

// errFrozen is the reason for leaving a server whose connection is still open.
var errFrozen = errors.New("it does not respond")

// run receives events until the context ends. When a connection is lost it reconnects to another
// server. It fails if it could never connect, if the cluster's identity has changed, or if the
// output cannot be written.
func (w *watcher) run(ctx context.Context) error {
	addresses, err := w.checked()
	if err != nil {
		return err
	}
	w.remote = wire.NewRemote(1, func(b []byte) {
		_ = w.conn.Write(ctx, websocket.MessageBinary, b) // reading will fail, too
	})
	for {
		err := w.round(ctx, addresses)
		switch {
		case ctx.Err() != nil:
			return nil
		case !w.remote.Ready(), isClusterError(err), errors.As(err, new(outputError)):
			return err
		case !rest(ctx, redialPause):
			return nil
		}
	}
}

// round probes the endpoints and watches each one that responds, until its connection ends. An
// error status counts as a response, because 'raftarium attach' has events but no /v1/status.
func (w *watcher) round(ctx context.Context, addresses []string) error {
	views := w.probe(ctx, addresses)
	if err := w.pin(addresses, views); err != nil {
		return err
	}
	_, unreachable := w.newest(addresses, views)
	var errs endpointErrors
	for i, address := range addresses {
		if err := views[i].err; err != nil && !errors.As(err, new(*refusal)) {
			continue
		}
		err := w.watch(ctx, address)
		switch {
		case isClusterError(err):
			return reason(err)
		case ctx.Err() != nil, errors.As(err, new(outputError)):
			return err
		case w.connected:
			fmt.Fprintf(w.remarks, "raftarium: the connection to %s was lost: %v; trying again\n",
				address, reason(err))
		}
		w.connected = false
		errs.add(address, err)
	}
	return firstError(unreachable, errs.err())
}

// watch receives the events that one server sends, until the connection ends.
func (w *watcher) watch(ctx context.Context, address string) error {
	token, err := w.token()
	if err != nil {
		return err
	}
	limit := dialTime
	if !w.remote.Ready() {
		limit = w.timeout
	}
	dialing, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	l, err := w.link()
	if err != nil {
		return err
	}
	head := http.Header{}
	if token != "" {
		head.Set("Authorization", "Bearer "+token)
	}
	path := "/v1/watch"
	if w.all {
		path += "?all"
	}
	conn, _, err := websocket.Dial(dialing, l.url(address, path),
		&websocket.DialOptions{HTTPClient: l.http, HTTPHeader: head})
	if err != nil {
		return err
	}
	defer func() { _ = conn.CloseNow() }() // nothing waits for the end
	conn.SetReadLimit(wire.MaxDown)
	w.conn = conn
	w.remote.Hello(token)
	w.remote.Open("")

	ctx, leave := context.WithCancelCause(ctx)
	var monitor sync.WaitGroup
	defer monitor.Wait()
	defer leave(nil)
	monitor.Go(func() { leave(w.monitor(ctx, address)) })
	err = w.receive(ctx, address)
	return firstError(context.Cause(ctx), err)
}

// receive reads frames from the connection and passes their events to take.
func (w *watcher) receive(ctx context.Context, address string) error {
	first := !w.remote.Ready()
	for {
		_, frame, err := w.conn.Read(ctx)
		if err == nil {
			err = w.remote.Feed(frame)
		}
		if err != nil {
			return err
		}
		w.frames.Add(1)
		if w.remote.Ready() && !w.connected {
			if err := w.pinHeader(address); err != nil {
				return err
			}
			w.connected = true
			w.greet(first, address)
		}
		if err := w.take(); err != nil {
			return err
		}
	}
}

// pinHeader checks the identity in the header of the stream. That covers servers of earlier
// releases, which ignore the cluster that a request names.
func (w *watcher) pinHeader(address string) error {
	if w.known.pinned() == "" { // 'raftarium attach', whose clusters have no stable UUID
		return nil
	}
	return w.known.pin(address, uuid.UUID(w.remote.Header().Cluster).String())
}

// monitor returns errFrozen when the server neither sends frames nor responds to a request. A
// frozen server keeps its connections open, so reading alone would never notice it.
func (w *watcher) monitor(ctx context.Context, address string) error {
	for seen := w.frames.Load(); rest(ctx, quietTime); seen = w.frames.Load() {
		if w.frames.Load() != seen {
			continue
		}
		limited, cancel := context.WithTimeout(ctx, dialTime)
		err := w.metadata(limited, address).err
		cancel()
		if errors.Is(err, context.DeadlineExceeded) && w.frames.Load() == seen {
			return errFrozen
		}
	}
	return ctx.Err()
}

// greet says that the events of a cluster follow.
func (w *watcher) greet(first bool, address string) {
	if first {
		fmt.Fprintf(w.remarks, "Watching %s. Ctrl-C ends this.\n",
			count(len(w.remote.Header().Members), "server"))
		return
	}
	fmt.Fprintf(w.remarks, "raftarium: connected to %s\n", address)
}
