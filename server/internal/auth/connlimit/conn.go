package connlimit

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// These are the minimum times that a connection must spend in each state before it can be evicted.
const (
	// silentAge applies to a connection that has not sent any bytes. It can be short, because real
	// clients send immediately. It must be short, because during a flood of empty connections the
	// server can accept new connections only as fast as it evicts old ones.
	silentAge = 20 * time.Millisecond
	// handshakeAge applies to a connection that has sent some bytes but no complete request.
	handshakeAge = 250 * time.Millisecond
	// idleAge applies to a client with no request in progress when another client needs a slot.
	idleAge = 50 * time.Millisecond
	// idleAgeAtAccept replaces idleAge when an idle client would be evicted for a new connection
	// that has not sent a request yet. It is longer, so that a flood of empty connections cannot
	// evict active clients.
	idleAgeAtAccept = time.Second
	// streamAge applies to a long-running read such as a watch, which the client can resume.
	streamAge = time.Second
	// stalledAge applies to all other requests in progress. It exceeds the default request timeout.
	stalledAge = 10 * time.Second
	// never exempts peer connections and backup downloads from eviction.
	never = time.Duration(1 << 62)
)

// epoch is the zero point of the monotonic timestamps in a Conn.
var epoch = time.Now()

func now() time.Duration { return time.Since(epoch) }

// Conn is an accepted connection. Multiplex, Begin and End do nothing on a nil Conn.
type Conn struct {
	net.Conn
	limiter *Limiter
	closing sync.Once

	admitted atomic.Bool   // holds a client slot; written under the limiter's lock
	received atomic.Bool   // at least one byte has been read
	writes   atomic.Uint64 // number of calls to Write
	requests atomic.Int64  // number of requests in progress
	since    atomic.Int64  // time of the last activity; 0 before the first Read
	busyAge  atomic.Int64  // minimum age for eviction while a request is in progress

	authorization atomic.Pointer[string] // Authorization header of the last request
}

type connKey struct{}

// ConnContext implements http.Server.ConnContext. It stores the connection in the request context,
// where Of finds it.
func ConnContext(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, Unwrap(conn))
}

// Unwrap returns the Conn that conn is or encrypts, or nil if no Limiter accepted it.
func Unwrap(conn net.Conn) *Conn {
	if encrypted, ok := conn.(*tls.Conn); ok {
		conn = encrypted.NetConn()
	}
	c, _ := conn.(*Conn)
	return c
}

// Of returns the connection of a request, or nil if no Limiter accepted it.
func Of(r *http.Request) *Conn {
	c, _ := r.Context().Value(connKey{}).(*Conn)
	return c
}

// Multiplex marks the current HTTP request as a multiplexed connection. The handler then reports
// the individual requests with Begin and End, and the connection counts as idle while none is in
// progress.
func (c *Conn) Multiplex() {
	if c != nil {
		c.busyAge.Store(int64(stalledAge))
		c.End(1)
	}
}

// Begin records that n requests have arrived.
func (c *Conn) Begin(n int) {
	if c != nil {
		c.touch()
		c.requests.Add(int64(n))
	}
}

// End records that n requests have completed.
func (c *Conn) End(n int) { c.Begin(-n) }

func (c *Conn) touch() { c.since.Store(int64(now()) + 1) }

// Read implements net.Conn. It tracks activity only until the first request: after that, pings and
// heartbeats must not make an unused connection look active.
func (c *Conn) Read(b []byte) (int, error) {
	if c.admitted.Load() {
		return c.Conn.Read(b)
	}
	c.touch()
	n, err := c.Conn.Read(b)
	if n > 0 {
		c.touch()
		c.received.Store(true)
	}
	return n, err
}

// Write implements net.Conn.
func (c *Conn) Write(b []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(b)
}

// Writes returns the number of calls to Write so far, including one that is blocked.
func (c *Conn) Writes() uint64 { return c.writes.Load() }

// CloseWrite shuts down the sending side. net/http uses it to deliver a response to a client that
// is still sending.
func (c *Conn) CloseWrite() error {
	if tcp, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return tcp.CloseWrite()
	}
	return nil
}

// Close implements net.Conn.
func (c *Conn) Close() error {
	err := c.Conn.Close()
	c.closing.Do(func() { c.limiter.remove(c) })
	return err
}

// evictable reports whether the connection is old enough to be evicted at the given time. It also
// returns whether a request is in progress, and the time of the last activity.
func (c *Conn) evictable(at, minIdle time.Duration) (ok, busy bool, since time.Duration) {
	busy = c.requests.Load() > 0
	since = time.Duration(c.since.Load())
	age := silentAge
	switch {
	case busy:
		age = time.Duration(c.busyAge.Load())
	case c.admitted.Load():
		age = minIdle
	case c.received.Load():
		age = handshakeAge
	}
	return since != 0 && at-since >= age, busy, since
}
