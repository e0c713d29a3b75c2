// Package connlimit keeps clients from using up the file descriptors that the log needs.
//
// A Limiter bounds accepted connections in two steps. A new connection is accepted into a small
// headroom, because only its first request shows whether it is a peer, a health probe or a client.
// Peers and probes are always served. A client needs one of a limited number of slots; if none is
// free, the longest idle client is closed, or else the oldest stream. If all clients are busy, the
// new one gets status 503.
package connlimit

import (
	"log/slog"
	"net"
	"sync"
	"time"
)

const (
	maxFiles   = 1 << 20 // stands in for an unlimited number of open files
	usualFiles = 8       // standard streams, the poller and files of the Go runtime
)

// retryPause is how long a new connection waits before it checks again for a free slot.
const retryPause = 5 * time.Millisecond

// warnInterval is the shortest time between two warnings.
const warnInterval = time.Minute

// Limits bound the accepted connections.
type Limits struct {
	Clients int // connections on which a client has sent a request
	Total   int // those, plus peers, probes and connections without a request yet
}

// minLimits apply even if too few files are allowed for them. A server without clients is useless.
var minLimits = Limits{Clients: 8, Total: 16}

// Split divides the descriptors for accepted connections between clients and the headroom. The
// connections of peers are added on top.
func Split(files, peers int) Limits {
	files = max(files, minLimits.Total)
	headroom := min(max(files/8, minLimits.Total-minLimits.Clients), 1024)
	return Limits{Clients: files - headroom, Total: files + peers}
}

// Stats are the metrics of a Limiter.
type Stats struct {
	Clients, Limit int
	Idle           uint64 // idle connections that were closed to free a slot
	Busy           uint64 // streams and stalled requests that were closed to free a slot
	Refused        uint64 // clients that got status 503
}

// Limiter bounds the connections of one listener. It is safe for concurrent use.
type Limiter struct {
	limits func() Limits
	log    *slog.Logger

	mu     sync.Mutex
	conns  map[*Conn]struct{}
	stats  Stats
	warned time.Time
	// These keep waiting clients from all repeating a scan of conns that was just in vain.
	nextScan, nextCrowdScan time.Duration
}

// New returns a Limiter. It calls limits for each new connection, so they may change.
func New(limits func() Limits, log *slog.Logger) *Limiter {
	return &Limiter{limits: limits, log: log, conns: map[*Conn]struct{}{}}
}

// Stats returns the present metrics.
func (l *Limiter) Stats() Stats {
	limit := l.limits().Clients
	l.mu.Lock()
	defer l.mu.Unlock()
	stats := l.stats
	stats.Limit = limit
	return stats
}

// Listener returns a listener whose connections are limited. Its http.Server must use ConnContext
// and Handler.
func (l *Limiter) Listener(inner net.Listener) net.Listener {
	return &listener{Listener: inner, limiter: l, closed: make(chan struct{})}
}

type listener struct {
	net.Listener
	limiter *Limiter
	closing sync.Once
	closed  chan struct{}
}

// Accept implements net.Listener. At the limit it holds the new connection until it can close
// another one; meanwhile further ones wait in the kernel's backlog, where they use no descriptor.
func (l *listener) Accept() (net.Conn, error) {
	inner, err := l.Listener.Accept()
	if err != nil {
		if outOfFiles(err) { // another part of the process has used more than its share
			l.limiter.evict(false)
		}
		return nil, err
	}
	c := &Conn{Conn: inner, limiter: l.limiter}
	for !l.limiter.add(c) {
		if l.limiter.evict(false) {
			continue
		}
		select {
		case <-time.After(retryPause):
		case <-l.closed:
			_ = inner.Close() // it was never used
			return nil, net.ErrClosed
		}
	}
	return c, nil
}

// Close implements net.Listener.
func (l *listener) Close() error {
	l.closing.Do(func() { close(l.closed) })
	return l.Listener.Close()
}

// add registers a connection unless the limit has been reached.
func (l *Limiter) add(c *Conn) bool {
	limit := l.limits().Total
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.conns) >= limit {
		return false
	}
	l.conns[c] = struct{}{}
	return true
}

// admit assigns a client slot to a connection if one is free.
func (l *Limiter) admit(c *Conn) bool {
	limit := l.limits().Clients
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stats.Clients >= limit {
		return false
	}
	if _, open := l.conns[c]; open {
		c.admitted.Store(true)
		l.stats.Clients++
	}
	return true
}

func (l *Limiter) remove(c *Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.conns, c)
	if c.admitted.Swap(false) {
		l.stats.Clients--
	}
}

// evict closes one connection and reports whether it found one. With forClient it frees a client's
// slot, and otherwise any descriptor.
func (l *Limiter) evict(forClient bool) bool {
	c, busy := l.victim(forClient)
	if c == nil {
		return false
	}
	_ = c.Close() // its handler sees the error
	if busy {
		l.count(&l.stats.Busy)
	} else {
		l.count(&l.stats.Idle)
	}
	return true
}

// victim returns the longest idle connection. For a client it falls back to the oldest stream.
func (l *Limiter) victim(forClient bool) (best *Conn, bestBusy bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	at, minIdle := now(), idleAgeAtAccept
	if forClient {
		if minIdle = idleAge; at < l.nextScan {
			return nil, false
		}
	}
	var oldest time.Duration
	for c := range l.conns {
		ok, busy, since := c.evictable(at, minIdle)
		if !ok || forClient && !c.admitted.Load() || !forClient && busy {
			continue
		}
		if best == nil || bestBusy && !busy || bestBusy == busy && since < oldest {
			best, bestBusy, oldest = c, busy, since
		}
	}
	if best == nil && forClient {
		l.nextScan = at + retryPause
	}
	return best, bestBusy
}

// count increments a counter of l.stats, and logs a warning unless it did so recently.
func (l *Limiter) count(counter *uint64) {
	l.mu.Lock()
	*counter++
	warn := time.Since(l.warned) >= warnInterval
	if warn {
		l.warned = time.Now()
	}
	l.mu.Unlock()
	if warn {
		stats := l.Stats()
		l.log.Warn("too many connections: closing the longest idle ones; look for a client that "+
			"leaks connections, or raise the limit on open files (ulimit -n)", "limit", stats.Limit,
			"closed", stats.Idle+stats.Busy, "refused", stats.Refused)
	}
}

// Trim closes connections that exceed the limits, which shrink when groups or members are added.
func (l *Limiter) Trim() {
	for {
		limits := l.limits()
		l.mu.Lock()
		clients, total := l.stats.Clients > limits.Clients, len(l.conns) > limits.Total
		l.mu.Unlock()
		if !clients && !total || !l.evict(clients) {
			return
		}
	}
}

// CloseIf closes the connections for which revoked returns true, given the Authorization header of
// their last request.
func (l *Limiter) CloseIf(revoked func(authorization string) bool) {
	var doomed []*Conn
	l.mu.Lock()
	for c := range l.conns {
		if header := c.authorization.Load(); header != nil && revoked(*header) {
			doomed = append(doomed, c)
		}
	}
	l.mu.Unlock()
	for _, c := range doomed {
		_ = c.Close() // its handler sees the error
	}
}
