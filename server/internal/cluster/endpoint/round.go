package endpoint

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
)

// shortGrace replaces the grace period for an address that timed out in the previous round.
const shortGrace = 100 * time.Millisecond

// Round describes how long ProbeAll waits. After the first decisive response, the remaining
// addresses get the grace period plus twice the latency of that response, which allows for slow
// links and busy machines. A hung server therefore delays a round by little more than Grace.
// The round lasts longer while the cluster that has responded is unconfirmed (unconfirmed.go).
type Round struct {
	Timeout time.Duration // limits the whole round
	Grace   time.Duration
	// Decisive reports whether a view starts the grace period. If it is nil, the grace period
	// starts at once.
	Decisive func(*View) bool
}

// ProbeAll probes addresses in parallel, and returns their views in the same order. The error of an
// address that has not responded by the end of the round is context.DeadlineExceeded.
func (p *Pool) ProbeAll(ctx context.Context, addresses []string, r Round) []View {
	caller := ctx
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()

	begun := time.Now()
	took := time.Duration(0)
	first := make(chan struct{})
	startGrace := sync.OnceFunc(func() { took = time.Since(begun); close(first) })
	if r.Decisive == nil {
		startGrace()
	}

	views := make([]View, len(addresses))
	var wait sync.WaitGroup
	for i, addr := range addresses {
		grace := r.Grace
		if p.TimedOut(addr) {
			grace = min(grace, shortGrace)
		}

		ctx, giveUp := context.WithCancel(ctx)
		wait.Go(func() {
			select {
			case <-first:
				timeutil.Sleep(ctx, grace+2*took)
				p.awaitConfirmation(ctx)
			case <-ctx.Done():
			}
			giveUp()
		})

		wait.Go(func() {
			defer giveUp()
			v := &views[i]
			*v = p.Probe(ctx, addr)
			timedOut := !v.HasStatus() &&
				(ctx.Err() != nil || errors.Is(v.Err, context.DeadlineExceeded))
			if timedOut {
				v.Err = context.DeadlineExceeded
			} else if r.Decisive != nil && r.Decisive(v) {
				startGrace()
			}

			// If the caller canceled the round, a missing response does not show that the server is
			// slow.
			if caller.Err() != context.Canceled {
				p.update(addr, func(s *server) { s.timedOut = timedOut })
			}
		})
	}

	wait.Wait()
	return views
}

// TimedOut reports whether an address missed the end of a round, and has not responded since.
func (p *Pool) TimedOut(addr string) (timedOut bool) {
	p.update(addr, func(s *server) { timedOut = s.timedOut })
	return timedOut
}

// ForgetTimeouts makes the next round wait for the full grace period for every address.
func (p *Pool) ForgetTimeouts() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.servers {
		s.timedOut = false
	}
}
