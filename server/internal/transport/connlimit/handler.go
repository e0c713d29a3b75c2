package connlimit

import (
	"net/http"
	"strings"
	"time"

	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// maxAdmitWait is how long a new client waits for a slot. It is longer than streamAge, so that
// streams alone never cause a refusal.
const maxAdmitWait = streamAge + streamAge/2

// Handler returns a handler that admits clients, and records which connections are in use.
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

// essential reports whether a request is served without a client's slot. These requests end at once
// unless they come from an authenticated peer.
func essential(r *http.Request) bool {
	path := r.URL.Path
	return r.ContentLength == 0 && (path == "/v1/peer" || path == "/healthz" || path == "/readyz")
}

// protection returns how long a request in progress keeps its connection from being evicted.
func protection(r *http.Request) time.Duration {
	switch {
	case essential(r):
		return never
	case r.Method != http.MethodGet:
		return stalledAge
	case strings.HasSuffix(r.URL.Path, "/backup"): // cannot resume, and ends if its client stalls
		return never
	}
	return streamAge
}

// awaitSlot reports whether it got a client's slot for a connection.
func (l *Limiter) awaitSlot(c *Conn, r *http.Request) bool {
	for deadline := now() + maxAdmitWait; !l.admit(c); {
		if l.evict(true) {
			continue
		}
		if now() > deadline || r.Context().Err() != nil || l.crowded() {
			return false
		}
		time.Sleep(retryPause)
	}
	c.touch() // the wait does not count towards its age
	return true
}

// crowded reports whether clients that wait for a slot have filled the headroom. One of them must
// then give up, or peers and probes would queue behind them.
func (l *Limiter) crowded() bool {
	limit := l.limits().Total
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.conns) < limit || now() < l.nextCrowdScan {
		return false
	}
	for c := range l.conns {
		if !c.admitted.Load() && c.requests.Load() == 0 {
			l.nextCrowdScan = now() + retryPause
			return false // Accept can close this one
		}
	}
	return true
}
