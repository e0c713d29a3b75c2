// Package connlimit limits client connections, so that they cannot exhaust the file descriptors
// that the Raft log needs.
//
// A Limiter admits connections in two steps. It first accepts a connection into a small headroom,
// because only the first request reveals whether the caller is a peer, a health probe or a client.
// Peers and probes are always served. A client must acquire one of a limited number of slots. If no
// slot is free, the Limiter evicts the client that has been idle longest, or else the oldest
// stream. If all clients are busy, the new client receives status 503. A Dialer limits outgoing
// connections.
package connlimit

import (
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

const (
	maxFiles   = 1 << 20 // stands in for an unlimited number of open files
	usualFiles = 8       // standard streams, the poller and files of the Go runtime
)

// retryInterval is how often a waiting connection checks for a free slot.
const retryInterval = 5 * time.Millisecond

// warnInterval is the shortest time between two warnings.
const warnInterval = time.Minute

// Limits holds the maximum numbers of accepted connections.
type Limits struct {
	Clients int // connections on which a client has sent a request
	Total   int // clients, peers, probes and connections with no request yet
}

// minLimits is the lower bound on Limits. It applies even if it exceeds the process's limit on open
// files, because a server must be able to serve some clients.
var minLimits = Limits{Clients: 8, Total: 16}

// Split divides a budget of file descriptors between client slots and headroom for new connections.
// Peer connections are allowed in addition to that budget.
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
	limits  func() Limits
	log     *slog.Logger
	refusal atomic.Pointer[refusal] // the latest one

	mu     sync.Mutex
	conns  map[*Conn]struct{}
	stats  Stats
	warned time.Time
	// After a scan of conns finds nothing to evict, these times delay the next scan, so that many
	// waiting clients do not all repeat it.
	nextScan, nextCrowdScan time.Duration
}

// New returns a Limiter. It calls limits for each new connection, so they may change.
func New(limits func() Limits, log *slog.Logger) *Limiter {
	return &Limiter{limits: limits, log: log, conns: map[*Conn]struct{}{}}
}

// Stats returns the current metrics.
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

// Accept implements net.Listener. At the limit, it blocks until it can evict another connection.
// Further connections meanwhile wait in the kernel's backlog, where they use no file descriptor.
func (l *listener) Accept() (net.Conn, error) {
	inner, err := l.Listener.Accept()
	if err != nil {
		if outOfFiles(err) { // other code in this process has exceeded its descriptor budget
			l.limiter.recordRefusal(noFreeFiles)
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
		case <-time.After(retryInterval):
		case <-l.closed:
			_ = inner.Close() // nothing was written, so errors do not matter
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

// evict closes one connection and reports whether it found a candidate. If forClient is true, the
// evicted connection must hold a client slot.
func (l *Limiter) evict(forClient bool) bool {
	c, busy := l.victim(forClient)
	if c == nil {
		return false
	}
	_ = c.Close() // the connection's handler will see a read or write error
	if busy {
		l.count(&l.stats.Busy)
	} else {
		l.count(&l.stats.Idle)
	}
	return true
}

// victim selects the connection to evict, which is the one that has been idle longest. If forClient
// is true and no client is idle, it selects the oldest long-running request.
func (l *Limiter) victim(forClient bool) (best *Conn, bestBusy bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	at, minIdle := now(), idleAgeAtAccept
	if forClient {
		minIdle = idleAge
		if at < l.nextScan {
			return nil, false
		}
	}

	var oldest time.Duration
	for c := range l.conns {
		ok, busy, since := c.evictable(at, minIdle)
		if !ok {
			continue
		}
		// If the caller needs a client slot, evicting a connection that holds no slot does not
		// help.
		if forClient && !c.admitted.Load() {
			continue
		}
		if !forClient && busy {
			continue
		}

		isFirstIdle := bestBusy && !busy
		winsByAge := bestBusy == busy && since < oldest
		if best == nil || isFirstIdle || winsByAge {
			best, bestBusy, oldest = c, busy, since
		}
	}

	if best == nil && forClient {
		l.nextScan = at + retryInterval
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
		if (!clients && !total) || !l.evict(clients) {
			return
		}
	}
}

// CloseIf calls the predicate revoked with the Authorization header of each connection's last
// request, and closes the connection if the predicate returns true.
func (l *Limiter) CloseIf(revoked func(authorization string) bool) {
	var toClose []*Conn
	l.mu.Lock()
	for c := range l.conns {
		if header := c.authorization.Load(); header != nil && revoked(*header) {
			toClose = append(toClose, c)
		}
	}
	l.mu.Unlock()
	for _, c := range toClose {
		_ = c.Close() // the connection's handler will see a read or write error
	}
}
