package endpoint

import (
	"context"
	"errors"
	"slices"
	"time"
)

// This file detects hung servers. A hung server accepts requests but never responds, so the
// connection reports no error. When a response is overdue, the client therefore polls the status of
// all servers, and abandons the attempt as soon as a different server is the leader.
const (
	// overdueAfter, plus two round trips, is the time after which a response is overdue.
	overdueAfter = 100 * time.Millisecond
	// LeaderGrace is how long to wait for other servers once the leader has responded.
	LeaderGrace = 50 * time.Millisecond
	// minPollInterval and maxPollInterval bound the time between two status polls. The interval
	// doubles for as long as the slow server responds to the polls.
	minPollInterval = 50 * time.Millisecond
	maxPollInterval = 500 * time.Millisecond

	// unresponsiveAfter is how long a server must leave a status request unanswered before the
	// client abandons a non-idempotent request to that server. For idempotent requests the limit is
	// LeaderGrace, which is shorter.
	unresponsiveAfter = 300 * time.Millisecond
)

// ErrLeaderChanged is the cause with which an attempt on a hung server is cancelled.
var ErrLeaderChanged = errors.New("it does not answer, and another server has become the leader")

// Attempt describes a request that is waiting for a response.
type Attempt struct {
	Address    string
	Idempotent bool // the request may be repeated even if the server has received it
	AnyServer  bool // a server other than the leader can answer it
}

// Monitor calls cancel if the server hangs and another one can take over. It needs Run. The caller
// must stop the timer and cancel ctx when the attempt ends.
func (p *Pool) Monitor(ctx context.Context, a Attempt, cancel context.CancelCauseFunc) *time.Timer {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.AfterFunc(p.servers[a.Address].responseTimeout(), func() {
		p.monitor(ctx, a, cancel)
	})
}

// responseTimeout returns the time after which a response from s is overdue. s is nil for an
// address that is no longer in the member list.
func (s *server) responseTimeout() time.Duration {
	if s == nil {
		return overdueAfter
	}
	return overdueAfter + 2*s.took
}

// monitor runs while a response is overdue. It polls the status of all servers, and calls
// cancel if the attempt should be abandoned. It keeps waiting for a server that is merely
// slow, meaning that the server is still the leader or responds to the polls.
func (p *Pool) monitor(ctx context.Context, a Attempt, cancel context.CancelCauseFunc) {
	addr, start := a.Address, time.Now()
	for pause := minPollInterval; ; {
		p.Wake()
		notify := p.nextResponse()
		next := time.NewTimer(pause)

		for waiting := true; waiting; {
			if p.superseded(addr, a.Idempotent, start) {
				cancel(ErrLeaderChanged)
				return
			}
			if a.AnyServer && p.replaceable(addr, start) {
				cancel(nil)
				return
			}

			select {
			case <-notify:
				notify = p.nextResponse()
			case <-next.C:
				waiting = false
			case <-ctx.Done():
				return
			}
		}

		pause = min(2*pause, maxPollInterval)
		if p.statusPending(addr) {
			pause = minPollInterval
		}
	}
}

// superseded reports whether a request to addr should be abandoned. That requires that another
// server is the leader, and that addr does not respond to status requests. For an idempotent
// request, it is also enough that addr does respond but reports an outdated term. Only responses
// that arrived later than the parameter since count.
func (p *Pool) superseded(addr string, idempotent bool, since time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.servers[addr]
	switch {
	case p.leader == "" || p.leader == addr:
		return false
	case s == nil:
		return idempotent // the server has been removed from the cluster
	case idempotent:
		return s.overdue(time.Now(), LeaderGrace) || (s.answered.After(since) && s.term < p.term)
	case p.supervised && slices.Contains(p.seeds, addr):
		return false // 'raftarium run' is never the leader, so it cannot have been deposed
	}
	return s.overdue(time.Now(), unresponsiveAfter)
}

// replaceable reports whether a stale read should move from the server at addr to another server,
// which is possible even without a leader. That is the case if addr is unresponsive, and another
// server has responded later than the parameter since.
func (p *Pool) replaceable(addr string, since time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s := p.servers[addr]; s == nil || !s.overdue(time.Now(), LeaderGrace) {
		return false
	}
	for other, s := range p.servers {
		if other != addr && s.answered.After(since) {
			return true
		}
	}
	return false
}

// statusPending reports whether the server at addr has an unanswered status request.
func (p *Pool) statusPending(addr string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.servers[addr]
	return s != nil && !s.silent.IsZero()
}

// overdue reports whether a status request to s has been unanswered for longer than limit plus two
// round trips.
func (s *server) overdue(now time.Time, limit time.Duration) bool {
	return !s.silent.IsZero() && now.Sub(s.silent) > limit+2*s.took
}
