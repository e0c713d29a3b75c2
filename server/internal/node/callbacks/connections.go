package callbacks

import (
	"context"
	"net"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
)

// This file cancels handlers and closes their connections. http.Server cannot do that for a
// shutdown: its Shutdown would wait for a handler that has called Server.Shutdown, and its Close
// would discard that handler's response.

// connection is an accepted connection. The server speaks only HTTP/1, so a connection has one
// request at a time, and net/http serves all of them on the same goroutine.
type connection struct {
	raw       *connlimit.Conn
	cancel    context.CancelFunc // cancels the current request and all later ones
	goroutine uint64             // 0 until a callback needs it; only that goroutine accesses it
	exempt    bool               // see Set.ExemptCaller; guarded by Set.mu
}

type connectionKey struct{}

func (c *connection) servingGoroutine() uint64 {
	if c.goroutine == 0 {
		c.goroutine = currentGoroutine()
	}
	return c.goroutine
}

// close interrupts the connection's request, including its reads and writes.
func (c *connection) close() {
	c.cancel()
	_ = c.raw.Close() // fails if it is already closed
}

// ConnContext implements http.Server.ConnContext for the connections of a connlimit.Limiter.
func (s *Set) ConnContext(ctx context.Context, conn net.Conn) context.Context {
	c := &connection{raw: connlimit.Unwrap(conn)}
	ctx, c.cancel = context.WithCancel(connlimit.ConnContext(ctx, conn))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conns[conn] = c
	return context.WithValue(ctx, connectionKey{}, c)
}

// ConnState implements http.Server.ConnState.
func (s *Set) ConnState(conn net.Conn, state http.ConnState) {
	if state == http.StateClosed || state == http.StateHijacked {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.conns, conn)
	}
}

// Connected reports whether net/http is still serving a connection. It ignores those of handlers
// that have called Shutdown themselves.
func (s *Set) Connected() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.conns {
		if !c.exempt {
			return true
		}
	}
	return false
}

// CloseConnections cancels all requests and closes their connections, except for the exempt ones.
func (s *Set) CloseConnections() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.conns {
		if !c.exempt {
			c.close()
		}
	}
	for c := range s.running { // a handler may have hijacked its connection
		if c.conn != nil && !c.exempt {
			c.conn.close()
		}
	}
}

// CancelMounted cancels the mounted handlers that would not return by themselves. A shutdown calls
// it repeatedly.
//
// A handler counts as a stream if it is still running after a part of its response has been sent.
// It is canceled at once. If it has not returned after grace, it may be blocked on its connection,
// which is then closed. Other handlers are canceled only if timedOut is true, and may still
// respond.
func (s *Set) CancelMounted(grace time.Duration, timedOut bool) {
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.running {
		switch {
		case c.kind != Mounted || c.exempt || c.conn == nil:
		case !c.streaming.IsZero():
			if now.Sub(c.streaming) >= grace {
				c.conn.close()
			}
		case c.responds():
			c.streaming = now
			c.conn.cancel()
		case timedOut:
			c.conn.cancel()
			_ = c.conn.raw.SetReadDeadline(now) // fails if the client has disconnected
		}
	}
}
