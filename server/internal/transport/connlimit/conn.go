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

// How long a connection must have been in a state before it may be closed to free its slot.
const (
	// silentAge is for a connection that has not sent a byte. Clients send at once, and a flood of
	// silent connections can be accepted no faster than they are closed, so it is short.
	silentAge = 20 * time.Millisecond
	// handshakeAge is for a connection that has sent something, but no whole request yet.
	handshakeAge = 250 * time.Millisecond
	// idleAge is for a client without a request in progress, when another client needs its slot.
	idleAge = 50 * time.Millisecond
	// idleAgeAtAccept replaces idleAge when the newcomer has not sent a request yet, so that a
	// flood of silent connections does not displace clients that are in use.
	idleAgeAtAccept = time.Second
	// streamAge is for a read that is still in progress, such as a watch. Its client can resume.
	streamAge = time.Second
	// stalledAge is for other requests in progress. It is longer than their usual timeout.
	stalledAge = 10 * time.Second
	// never protects the connection of a peer or a backup.
	never = time.Duration(1 << 62)
)

// epoch is the origin of the monotonic times in a Conn.
var epoch = time.Now()

func now() time.Duration { return time.Since(epoch) }

// Conn is an accepted connection. Multiplex, Begin and End do nothing on a nil Conn.
type Conn struct {
	net.Conn
	limiter *Limiter
	closing sync.Once

	admitted atomic.Bool  // it has a client's slot; changed under the limiter's lock
	received atomic.Bool  // it has sent at least one byte
	requests atomic.Int64 // in progress
	since    atomic.Int64 // time of the last activity; 0 until the server starts to read
	busyAge  atomic.Int64 // how long a request in progress protects it

	authorization atomic.Pointer[string] // that header of its last request
}

type connKey struct{}

// ConnContext is for http.Server.ConnContext. It lets handlers find their Conn.
func ConnContext(ctx context.Context, conn net.Conn) context.Context {
	if encrypted, ok := conn.(*tls.Conn); ok {
		conn = encrypted.NetConn()
	}
	return context.WithValue(ctx, connKey{}, conn)
}

// Of returns the connection of a request, or nil if no Limiter accepted it.
func Of(r *http.Request) *Conn {
	c, _ := r.Context().Value(connKey{}).(*Conn)
	return c
}

// Multiplex declares that the present request is only the carrier of others, which the handler
// reports with Begin and End. The connection is idle while none of those is in progress.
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

// End records that n requests were answered.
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

// evictable reports whether the connection may be closed at a time, whether that would interrupt a
// request, and since when it has been inactive.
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
