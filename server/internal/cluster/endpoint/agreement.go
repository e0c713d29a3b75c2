package endpoint

import (
	"context"
	"math"
	"slices"
	"time"
)

// This file has the checks of the cluster's UUID that precede a request. See identity.go for an
// overview.

const (
	// agreeTimeout is how long a new client waits for its other seed addresses to report their
	// cluster, after the first one has responded. The client adds twice the round-trip time of that
	// first response.
	agreeTimeout = 400 * time.Millisecond
	// recentFailure decides which unreachable seed addresses a new client probes again when the
	// first status response arrives. A seed whose failure is older than recentFailure is probed
	// again, because its server may have started in the meantime.
	recentFailure = 100 * time.Millisecond
)

// failedEarlier reports whether the last probe of a seed address failed more than recentFailure
// before the client received its first status response. Such a failure is outdated, because the
// server may have started since. The caller must hold p.mu.
func (p *Pool) failedEarlier(seed string) bool {
	failed := p.servers[seed].failed
	return !failed.IsZero() && failed.Before(p.firstResponse.Add(-recentFailure))
}

// agreement returns an error if the servers disagree about the cluster's UUID. If the caller should
// keep waiting for seed addresses to respond, agreement returns a channel that is closed after the
// next probe. waited is how long the caller has already waited.
func (p *Pool) agreement(waited time.Duration) (changed <-chan struct{}, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.conflict != nil {
		return nil, p.conflict
	}
	if p.agreed || p.firstResponse.IsZero() {
		return nil, nil
	}
	awaited := func(seed string) bool {
		s := p.servers[seed]
		return s.cluster == "" && (s.failed.IsZero() || p.failedEarlier(seed))
	}
	isInGrace := waited < p.maxWait && slices.ContainsFunc(p.seeds, awaited)
	if isInGrace || p.unconfirmed() != nil {
		return p.changed, nil
	}
	p.agreed = true
	close(p.changed)
	return nil, nil
}

// Settle ends the wait for the seed addresses, for a caller that has probed them all itself. It
// returns a *ClusterError if the addresses lead to a different cluster, and an *UnconfirmedError if
// they may.
func (p *Pool) Settle() error {
	_, err := p.agreement(math.MaxInt64)
	return p.orUnconfirmed(err)
}

// orUnconfirmed returns an *UnconfirmedError if the pool is waiting for silent seeds, and
// otherwise err.
func (p *Pool) orUnconfirmed(err error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e := p.unconfirmed(); e != nil {
		return e
	}
	return err
}

// AwaitAgreement waits until every seed address has reported its cluster, failed or timed out. It
// returns a *ClusterError if the seeds disagree. If ctx ends first, it returns an
// *UnconfirmedError or the error of ctx.
//
// The timeout counts ticks instead of reading the clock, so time during which the process is
// suspended does not count. After resuming, the client can still read the responses that arrived
// meanwhile.
func (p *Pool) AwaitAgreement(ctx context.Context) error {
	changed, err := p.agreement(0)
	if changed == nil {
		return err
	}
	const step = agreeTimeout / 8
	ticks := time.NewTicker(step)
	defer ticks.Stop()
	for waited := time.Duration(0); changed != nil; changed, err = p.agreement(waited) {
		select {
		case <-changed:
		case <-ticks.C:
			waited += step
			if waited%agreeTimeout == 0 && p.isUnconfirmed() {
				p.Wake() // the probe of a silent seed may have timed out
			}
		case <-ctx.Done():
			return p.orUnconfirmed(ctx.Err())
		}
	}
	return err
}

// Identify must succeed before a request is sent to addr, unless the caller has used Settle. It
// pins the cluster's UUID if necessary, and then calls AwaitAgreement.
func (p *Pool) Identify(ctx context.Context, addr string) error {
	p.mu.Lock()
	s := p.servers[addr]
	hasResponded := s != nil && !s.answered.IsZero()
	known := p.id != "" || hasResponded
	p.mu.Unlock()
	if !known {
		if err := p.Check(ctx, addr); err != nil {
			return err
		}
	}
	return p.AwaitAgreement(ctx)
}

// Verify returns an *UnsentError unless a newly opened connection leads to the pool's cluster.
// reported is the value of wire.HeaderCluster in the response, or "" if a proxy has dropped it.
func (p *Pool) Verify(ctx context.Context, addr, reported string) error {
	if err := p.observe(addr, reported); err != nil {
		return p.unusable(err)
	}
	if reported == "" && p.needsProbe(addr) {
		return p.Check(ctx, addr)
	}
	return nil
}

// unusable returns the error for a request that cannot be sent to a server because of err. It wraps
// a *ClusterError instead if no other server may be used either.
func (p *Pool) unusable(err error) error {
	if _, conflict := p.agreement(0); conflict != nil {
		err = conflict
	}
	return &UnsentError{err}
}

// needsProbe reports whether the client must check the status of the server at addr before sending
// a request, because the server is not known to enforce wire.HeaderCluster.
func (p *Pool) needsProbe(addr string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.servers[addr]
	if s != nil && s.enforces {
		return false
	}
	return p.id != ""
}
