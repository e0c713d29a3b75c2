package client

import (
	"context"
	"errors"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// This file detects hung servers. A hung server accepts requests but never responds, so the
// connection reports no error. When a response is overdue, the client therefore polls the status of
// all servers, and abandons the attempt as soon as a different server is the leader.
const (
	// overdueAfter, plus two round trips, is the time after which a response is overdue.
	overdueAfter = 100 * time.Millisecond
	// startupWait is how long a new client delays its requests while it looks for the leader.
	startupWait = 100 * time.Millisecond
	// minPollInterval and maxPollInterval bound the time between two status polls. The interval
	// doubles for as long as the slow server responds to the polls.
	minPollInterval = 50 * time.Millisecond
	maxPollInterval = 500 * time.Millisecond

	// unresponsiveAfter is how long a server must leave a status request unanswered before the
	// client abandons a non-idempotent request to that server. For idempotent requests the limit is
	// otherTime, which is shorter.
	unresponsiveAfter = 300 * time.Millisecond
)

// errLeaderChanged is the cause with which an attempt on a hung server is cancelled.
var errLeaderChanged = errors.New("it does not answer, and another server has become the leader")

// responseTimeout returns the time after which a response from the server at addr is overdue.
func (m *metadata) responseTimeout(addr string) time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.servers[addr].responseTimeout()
}

// responseTimeout returns the time after which a response from s is overdue. s is nil for an
// address that is no longer in the member list.
func (s *server) responseTimeout() time.Duration {
	if s == nil {
		return overdueAfter
	}
	return overdueAfter + 2*s.took
}

// currentLeader returns the leader's address, or "" if it is unknown, and the time after which a
// response from the leader is overdue.
func (m *metadata) currentLeader() (addr string, timeout time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.conflict != nil {
		return "", 0
	}
	return m.leader, m.servers[m.leader].responseTimeout()
}

// monitor runs while the response to q is overdue. It polls the status of all servers, and calls
// cancel if the attempt on addr should be abandoned. It keeps waiting for a server that is merely
// slow, meaning that the server is still the leader or responds to the polls.
func (c *Client) monitor(ctx context.Context, q *request, addr string,
	cancel context.CancelCauseFunc) {
	start := time.Now()
	for pause := minPollInterval; ; {
		notify := c.metadata.ask()
		next := time.NewTimer(pause)
		for waiting := true; waiting; {
			if c.metadata.superseded(addr, q.again == always, start) {
				cancel(errLeaderChanged)
				return
			}
			if q.stale && c.metadata.replaceable(addr, start) {
				cancel(nil)
				return
			}
			select {
			case <-notify:
				notify = c.metadata.answer()
			case <-next.C:
				waiting = false
			case <-ctx.Done():
				return
			}
		}
		if pause = min(2*pause, maxPollInterval); c.metadata.statusPending(addr) {
			pause = minPollInterval
		}
	}
}

// superseded reports whether a request to addr should be abandoned. That requires that another
// server is the leader, and that addr does not respond to status requests. For an idempotent
// request, it is also enough that addr does respond but reports an outdated term. Only responses
// that arrived later than the parameter since count.
func (m *metadata) superseded(addr string, idempotent bool, since time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[addr]
	switch {
	case m.leader == "" || m.leader == addr:
		return false
	case s == nil:
		return idempotent // the server has been removed from the cluster
	case idempotent:
		return s.overdue(time.Now(), otherTime) || s.answered.After(since) && s.term < m.term
	}
	return s.overdue(time.Now(), unresponsiveAfter)
}

// replaceable reports whether a stale read should move from the server at addr to another server,
// which is possible even without a leader. That is the case if addr is unresponsive, and another
// server has responded later than the parameter since.
func (m *metadata) replaceable(addr string, since time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.servers[addr]; s == nil || !s.overdue(time.Now(), otherTime) {
		return false
	}
	for other, s := range m.servers {
		if other != addr && s.answered.After(since) {
			return true
		}
	}
	return false
}

// statusPending reports whether the server at addr has an unanswered status request.
func (m *metadata) statusPending(addr string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.servers[addr]
	return s != nil && !s.silent.IsZero()
}

// overdue reports whether a status request to s has been unanswered for longer than limit plus two
// round trips.
func (s *server) overdue(now time.Time, limit time.Duration) bool {
	return !s.silent.IsZero() && now.Sub(s.silent) > limit+2*s.took
}

// awaitLeader blocks a new client for up to startupWait while it looks for the leader, so that its
// first request does not go to a hung server.
func (m *metadata) awaitLeader(ctx context.Context) {
	if time.Since(m.begun) >= startupWait {
		return
	}
	ctx, cancel := context.WithDeadline(ctx, m.begun.Add(startupWait))
	defer cancel()
	for {
		notify := m.answer()
		if m.discovered() {
			return
		}
		select {
		case <-notify:
		case <-ctx.Done():
			return
		}
	}
}

// discovered reports whether the client knows the leader, has heard from every server, or has
// detected a conflict between clusters.
func (m *metadata) discovered() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.servers {
		if s.answered.IsZero() && (s.cluster == "" || s.failed.IsZero()) {
			return m.leader != "" || m.conflict != nil
		}
	}
	return true
}

// backoff sleeps for the duration pause before a retry. It returns early if the client discovers a
// new leader, meaning one whose term is greater than the parameter led. It returns false if ctx is
// cancelled.
func (c *Client) backoff(ctx context.Context, pause time.Duration, led raft.Term) bool {
	t := time.NewTimer(pause)
	defer t.Stop()
	for {
		notify := c.metadata.ask()
		if c.metadata.leaderTerm() > led {
			return ctx.Err() == nil
		}
		select {
		case <-notify:
		case <-t.C:
			return true
		case <-ctx.Done():
			return false
		}
	}
}

// leaderTerm returns the highest term in which the client has seen a leader.
func (m *metadata) leaderTerm() raft.Term {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.led
}

// orCause returns the cause of ctx if the client cancelled ctx itself, and err otherwise.
func orCause(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause == errLeaderChanged || cause == ErrClosed {
		return cause
	}
	return err
}
