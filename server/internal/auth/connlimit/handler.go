package connlimit

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// maxAdmitWait is how long a new client waits for a slot. It exceeds streamAge, so a client is
// never rejected merely because evictable streams occupy all slots.
const maxAdmitWait = streamAge + streamAge/2

// Handler wraps next so that each new client must acquire a slot or is rejected with status 503. It
// also tracks which connections have requests in progress.
func (l *Limiter) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := Of(r)
		if c == nil {
			next.ServeHTTP(w, r)
			return
		}
		c.busyAge.Store(int64(protection(r)))
		c.Begin(1)
		defer c.End(1)
		if !c.admitted.Load() && !essential(r) && !l.awaitSlot(c, r) {
			l.count(&l.stats.Refused)
			l.recordRefusal(noFreeSlots)
			w.Header().Set("Connection", "close")
			respond.WriteProblem(w, &respond.Problem{Status: http.StatusServiceUnavailable,
				Retry: true, Text: "this server has too many busy connections; try again, or " +
					"use another server"})
			return
		}
		if header := r.Header["Authorization"]; len(header) > 0 {
			c.authorization.Store(&header[0])
		}
		next.ServeHTTP(w, r)
	})
}

// essentialPaths are the routes that open or reauthenticate a peer connection, and health probes.
var essentialPaths = []string{"/v1/peer", hmacauth.ReauthenticatePath, "/healthz", "/readyz"}

// essential reports whether r is a request for one of essentialPaths. These requests need no client
// slot. An attacker cannot use them to hold connections open, because they finish immediately
// unless they come from an authenticated peer.
func essential(r *http.Request) bool {
	return r.ContentLength == 0 && slices.Contains(essentialPaths, r.URL.Path)
}

// protection returns how long a request in progress keeps its connection from being evicted.
func protection(r *http.Request) time.Duration {
	switch {
	case essential(r):
		return never
	case r.Method != http.MethodGet:
		return stalledAge
	// a backup cannot be resumed, and has its own write timeout
	case strings.HasSuffix(r.URL.Path, "/backup"):
		return never
	}
	return streamAge
}

// awaitSlot waits for a free client slot, evicting other clients if possible. It reports whether c
// acquired a slot.
func (l *Limiter) awaitSlot(c *Conn, r *http.Request) bool {
	for deadline := now() + maxAdmitWait; !l.admit(c); {
		if l.evict(true) {
			continue
		}
		if now() > deadline || r.Context().Err() != nil || l.crowded() {
			return false
		}
		time.Sleep(retryInterval)
	}
	c.touch() // time spent waiting must not make the connection evictable
	return true
}

// crowded reports whether clients waiting for a slot have used up all spare connections. A waiting
// client must then be rejected, or it would block peers and health probes from connecting.
func (l *Limiter) crowded() bool {
	limit := l.limits().Total
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.conns) < limit || now() < l.nextCrowdScan {
		return false
	}
	for c := range l.conns {
		if !c.admitted.Load() && c.requests.Load() == 0 {
			l.nextCrowdScan = now() + retryInterval
			return false // Accept can evict this connection
		}
	}
	return true
}

// IdleTime is how long a server keeps an idle connection. Clients that keep connections for their
// next request should close them earlier.
const IdleTime = 2 * time.Minute
