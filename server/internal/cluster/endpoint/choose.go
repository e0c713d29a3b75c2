package endpoint

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// startupWait is how long a new pool delays requests while it looks for the leader.
const startupWait = 100 * time.Millisecond

// Leader returns the leader's address, or "" if it is unknown or cannot be reached from here. It
// also returns the time after which a response from the leader is overdue.
func (p *Pool) Leader() (addr string, timeout time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.conflict != nil {
		return "", 0
	}
	return p.leader, p.servers[p.leader].responseTimeout()
}

// Target returns the address for the next attempt of a request. That is the leader's, unless it is
// unknown or anyServer is set; successive calls then rotate through the servers that respond. led
// is the highest term in which the pool has seen a leader, to be passed to Backoff.
func (p *Pool) Target(anyServer bool) (addr string, led raft.Term) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.leader != "" && !anyServer {
		return p.leader, p.led
	}
	now := time.Now()
	for want := responsive; ; want++ { // ends because known is never empty
		for range p.known {
			p.next++
			if addr := p.known[p.next%len(p.known)]; p.rank(addr, now) == want {
				return addr, p.led
			}
		}
	}
}

// The ranks of an address, from the most promising to the least.
const (
	responsive = iota
	untried    // no probe has finished yet, so the server may be hung
	unresponsive
	// hidden is a member's address that has never worked. Behind a tunnel or a proxy, that applies
	// to all addresses except the seeds.
	hidden
)

// rank returns the rank of an address. The caller must hold p.mu.
func (p *Pool) rank(addr string, now time.Time) int {
	s := p.servers[addr]
	switch {
	case s == nil:
		return hidden
	case s.overdue(now, LeaderGrace) || s.timedOut || !s.failed.IsZero() || p.foreign(s.cluster):
		if s.answered.IsZero() && !slices.Contains(p.seeds, addr) {
			return hidden
		}
		return unresponsive
	case s.answered.IsZero():
		return untried
	}
	return responsive
}

// Order sorts addresses into the order in which to try them, and returns them. The leader comes
// first, then the other servers that respond, those in the latest term first, and then the rest.
func (p *Pool) Order(addresses []string) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sort(addresses, "")
	return addresses
}

// StreamOrder is like Order for all addresses that have a chance to work. It shuffles the servers
// of equal rank to spread the load. The address last, where a stream has just ended, is tried after
// the other servers that respond.
func (p *Pool) StreamOrder(last string) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	order := slices.DeleteFunc(slices.Clone(p.known), func(addr string) bool {
		return p.servers[addr].answered.IsZero() && !slices.Contains(p.seeds, addr)
	})
	rand.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	p.sort(order, last)
	return order
}

// sort implements Order. The caller must hold p.mu.
func (p *Pool) sort(addresses []string, last string) {
	now := time.Now()
	key := func(addr string) (place int, term raft.Term) {
		place = 2 * p.rank(addr, now) // leaves room for last at the end of each rank
		switch {
		case addr == last:
			return place + 1, 0
		case place != responsive:
			return place, 0
		case addr == p.leader:
			return -1, 0
		}
		return place, p.servers[addr].term
	}
	slices.SortStableFunc(addresses, func(a, b string) int {
		placeA, termA := key(a)
		placeB, termB := key(b)
		return cmp.Or(cmp.Compare(placeA, placeB), cmp.Compare(termB, termA))
	})
}

// AwaitLeader blocks for up to startupWait after New while Run looks for the leader, so that the
// first request does not go to a hung server.
func (p *Pool) AwaitLeader(ctx context.Context) {
	if time.Since(p.begun) >= startupWait {
		return
	}
	ctx, cancel := context.WithDeadline(ctx, p.begun.Add(startupWait))
	defer cancel()
	for {
		notify := p.nextResponse()
		if p.discovered() {
			return
		}
		select {
		case <-notify:
		case <-ctx.Done():
			return
		}
	}
}

// discovered reports whether the pool knows the leader, has heard from every server, or has
// detected a conflict between clusters.
func (p *Pool) discovered() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.servers {
		if s.answered.IsZero() && (s.cluster == "" || s.failed.IsZero()) {
			return p.leader != "" || p.conflict != nil
		}
	}
	return true
}

// Backoff sleeps for the duration pause before a retry. It returns early if Run discovers a new
// leader, meaning one whose term is greater than the parameter led. It returns false if ctx is
// cancelled.
func (p *Pool) Backoff(ctx context.Context, pause time.Duration, led raft.Term) bool {
	t := time.NewTimer(pause)
	defer t.Stop()
	for {
		p.Wake()
		p.mu.Lock()
		notify, newLeader := p.news, p.led > led
		p.mu.Unlock()
		if newLeader {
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
