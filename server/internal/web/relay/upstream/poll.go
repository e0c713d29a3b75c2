package upstream

import (
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/internal/admin/remote"
	"github.com/raftarium/raftarium/server/internal/transport/endpoint"
)

// statusInterval is the minimum time between the starts of two rounds of a statusPoll.
const statusInterval = 400 * time.Millisecond

// statusPoll asks the servers of one Raft group for their status, on behalf of all its viewers. It
// has no timer, and sends requests only while a viewer keeps calling latestRound.
type statusPoll struct {
	mu      sync.Mutex
	running bool
	latest  round
}

// round is the immutable result of one round of a statusPoll.
type round struct {
	begun time.Time // no request was sent before this time
	ranks remote.Ranks
}

// statusPoll returns the statusPoll of a group.
func (c *Cluster) statusPoll(group string) *statusPoll {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.polls[group] == nil {
		c.polls[group] = &statusPoll{}
	}
	return c.polls[group]
}

// latestRound returns the last completed round in the pool's group, which may be old or empty. It
// starts the next round in the background if that is due. Only a viewer may call it.
func (c *Cluster) latestRound(pool *endpoint.Pool) round {
	p := c.statusPoll(pool.Options().Group)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.running || time.Since(p.latest.begun) < statusInterval {
		return p.latest
	}
	p.running = true
	c.running.Go(func() {
		begun := time.Now()
		ranks := remote.Rank(pool, pool.ProbeAll(c.ctx, pool.Addresses(), statusRound))
		p.mu.Lock()
		defer p.mu.Unlock()
		p.running, p.latest = false, round{begun: begun, ranks: ranks}
	})
	return p.latest
}
