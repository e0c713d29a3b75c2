package remote

import (
	"context"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// statusInterval is the minimum time between the starts of two rounds of a StatusPoll.
const statusInterval = 400 * time.Millisecond

// StatusRound holds the timeouts of a round of status requests to all members.
var StatusRound = endpoint.Round{Timeout: 2 * time.Second, Grace: 500 * time.Millisecond,
	Decisive: (*endpoint.View).HasStatus}

// StatusPoll asks the servers of one Raft group for their status, on behalf of all its viewers. It
// has no timer, and sends requests only while a viewer keeps calling Latest.
type StatusPoll struct {
	mu      sync.Mutex
	running bool
	latest  Ranking
}

// Ranking is the immutable result of one round of a StatusPoll.
type Ranking struct {
	Begun time.Time // no request was sent before this time
	Ranks Ranks
}

// Latest returns the result of the last completed round, which may be old or empty. If the next
// round is due, it starts that in a goroutine of owner.
func (p *StatusPoll) Latest(ctx context.Context, pool *endpoint.Pool,
	owner *sync.WaitGroup) Ranking {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.running || time.Since(p.latest.Begun) < statusInterval {
		return p.latest
	}

	p.running = true
	owner.Go(func() {
		begun := time.Now()
		ranks := Rank(pool, pool.ProbeAll(ctx, pool.Addresses(), StatusRound))
		p.mu.Lock()
		defer p.mu.Unlock()
		p.running, p.latest = false, Ranking{Begun: begun, Ranks: ranks}
	})
	return p.latest
}
