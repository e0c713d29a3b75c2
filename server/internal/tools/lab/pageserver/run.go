package pageserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

const (
	// maxSources limits the open trace sources across all pages, including forks. Each source runs
	// one instance of the user's program per server.
	maxSources = 16
	// eventsPerTurn is the number of events to produce before checking for websocket messages from
	// the browser.
	eventsPerTurn = 1024
	// pollInterval is how often a source that runs in real time is polled for new events.
	pollInterval = 20 * time.Millisecond
	// helloTimeout limits how long a client that is not yet authorized can occupy a websocket.
	helloTimeout = 20 * time.Second
)

var errReplaced = errors.New("the lab has replaced this run with a newer one")

// serveRun streams a run and its forks to one page, until the page disconnects or the Show is
// replaced.
func (s *Server) serveRun(w http.ResponseWriter, r *http.Request) {
	ctx, open := s.ctx, func(context.Context) (trace.Source, error) { return nil, errReplaced }
	s.mu.Lock()
	current := s.current
	if r.PathValue("id") == current.id && current.open != nil {
		ctx, open = current.ctx, current.open
		// Show replaces s.current under s.mu and then waits for the viewers, so this viewer must be
		// counted before the lock is released.
		current.viewers.Add(1)
		defer current.viewers.Done()
	}
	s.mu.Unlock()

	c, err := accept(ctx, w, r)
	if err != nil {
		return
	}
	defer c.close()

	hello, token, ok := awaitHello(c)
	if !ok {
		return
	}
	if err := authz.NewViewer(s.guard, r, token).Admit(); err != nil {
		c.write(websocket.MessageBinary, framing.Append(nil, 0, framing.End{Why: err.Error()}))
		c.refuse(err)
		return
	}
	public := s.detailFor(r, token) == verdictOnly

	v := &viewer{ctx: c.ctx, tasks: make(chan func())}
	defer s.register(r.URL.Query().Get("viewer"), v)()

	openBranch := func() (trace.Source, error) {
		src, err := open(c.ctx)
		if err != nil {
			return nil, err
		}
		return v.branches.Add(src), nil
	}

	session := framing.NewSession(
		func(string) (trace.Source, error) { return s.openLimited(openBranch, public) },
		func(frame []byte) { c.write(websocket.MessageBinary, frame) })
	defer session.Close()
	if session.Handle(hello) == nil {
		pump(c.ctx, session, c.received, v.tasks)
	}
}

// awaitHello returns the first frame of a connection and the token in it. It reports false if no
// frame arrives in time. A frame other than a Hello has no token, and the session rejects it.
func awaitHello(c *connection) (frame []byte, token string, ok bool) {
	select {
	case frame = <-c.received:
	case <-time.After(helloTimeout):
		return nil, "", false
	case <-c.ctx.Done():
		return nil, "", false
	}

	_, body, _ := framing.Decode(frame)
	hello, _ := body.(framing.Hello)
	return frame, hello.Token, true
}

// pump runs a session until ctx is cancelled or the page sends a malformed frame. The session
// itself reports a malformed frame to the page. The tasks run between the session's turns.
func pump(ctx context.Context, session *framing.Session, frames <-chan []byte,
	tasks <-chan func()) {
	poll := time.NewTicker(pollInterval)
	defer poll.Stop()
	immediately := make(chan time.Time)
	close(immediately)
	for ctx.Err() == nil {
		next := poll.C
		if session.Pump(eventsPerTurn) {
			next = immediately
		}
		select {
		case frame := <-frames:
			if session.Handle(frame) != nil {
				return
			}
		case task := <-tasks:
			task()
		case <-next:
		case <-ctx.Done():
		}
	}
}

// openLimited opens a source, unless maxSources are open. A public source omits the prints.
func (s *Server) openLimited(open func() (trace.Source, error), public bool) (trace.Source, error) {
	select {
	case s.sources <- struct{}{}:
	default:
		return nil, fmt.Errorf("the lab already has %d runs and branches open; close its other "+
			"pages, or reload this one to discard its branches", maxSources)
	}
	src, err := open()
	if err != nil {
		<-s.sources
		return nil, err
	}
	return &limitedSource{paced(src), s, public}, nil
}

// limitedSource occupies a slot in Server.sources until it is closed. Each fork takes its own slot.
type limitedSource struct {
	trace.Source
	server *Server
	public bool // the page has no token
}

var _ trace.Forker = (*limitedSource)(nil)

// Unwrap lets a framing.Session find the source's other interfaces.
func (l *limitedSource) Unwrap() trace.Source { return l.Source }

// Next implements trace.Source.
func (l *limitedSource) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	for {
		events, reached, err := l.Source.Next(until, dst)
		if !l.public {
			return events, reached, err
		}
		// If prints have filled the buffer, there may be more events before until.
		wasFull := len(events) == cap(events)
		kept := slices.DeleteFunc(events[len(dst):], isPrint)
		dst = events[:len(dst)+len(kept)]
		if err != nil || !wasFull || len(dst) == len(events) {
			return dst, reached, err
		}
	}
}

// Fork implements trace.Forker.
func (l *limitedSource) Fork(at trace.Position) (trace.Source, error) {
	forker, ok := l.Source.(trace.Forker)
	if !ok {
		return nil, errors.New("this program cannot be replayed, so its run has no branches")
	}
	return l.server.openLimited(func() (trace.Source, error) { return forker.Fork(at) }, l.public)
}

// Close implements trace.Source. A session calls it exactly once.
func (l *limitedSource) Close() error {
	defer func() { <-l.server.sources }()
	return l.Source.Close()
}
