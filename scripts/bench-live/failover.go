package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/stable"
)

const (
	// probeEvery is the time between the starts of two writes. Each has its own goroutine, so a
	// write that hangs at a server without a leader does not hold up the next one.
	probeEvery = 5 * time.Millisecond
	// probeTime is how long such a write may take, which bounds their number.
	probeTime = 3 * time.Second
	// With injected latency, failovers take seconds and many clusters run at once. So writes start
	// less often, each gets the long timeout (patience), and there are at most slowRounds rounds.
	slowProbeEvery = 25 * time.Millisecond
	slowRounds     = 9
	// maxFailedRounds is after how many failed rounds such a case is abandoned.
	maxFailedRounds = 3
	// enough is how many writes must succeed before the failure, and again after it.
	enough = 50
	// failoverTime bounds how long that may take.
	failoverTime = 30 * time.Second
)

// slowFailovers starts a cluster with a delay and measures its failovers. A round that fails is
// recorded, and the next one starts with a restart of all servers.
func (b *bench) slowFailovers(ctx context.Context, one benchCase, c *cluster) error {
	c.aimAnywhere()
	for round, failed := 1, 0; round <= min(b.opt.rounds, slowRounds); round++ {
		err := b.slowFailover(ctx, one, c)
		if err == nil {
			continue
		}
		err = fmt.Errorf("round %d: %w", round, err)
		if failed++; failed == maxFailedRounds || ctx.Err() != nil {
			return err
		}
		b.results.fail(one.String(), c.name, err)
		for _, p := range c.servers {
			p.kill()
		}
	}
	return nil
}

// slowFailover measures one round, which starts with a stable leader.
func (b *bench) slowFailover(ctx context.Context, one benchCase, c *cluster) error {
	if _, err := c.start(ctx); err != nil {
		return err
	}
	if _, _, err := stable.Await(ctx, c); err != nil {
		return err
	}
	return b.failover(ctx, one, c)
}

// failover makes the leader fail and records the longest time without a successful write. Then it
// restarts that server. With delay between the servers the leader goes silent; otherwise it is
// killed, which closes its connections.
func (b *bench) failover(ctx context.Context, one benchCase, c *cluster) error {
	every, timeout := probeEvery, probeTime
	if c.in != loopback {
		every, timeout = slowProbeEvery, patience
	}
	c.aimAnywhere()
	p := startProbes(ctx, c, every, timeout)
	defer p.finish() // after an error
	if err := p.await(ctx, time.Time{}); err != nil {
		return fmt.Errorf("before the leader failed: %w", err)
	}
	leader, err := c.await(ctx)
	if err != nil {
		return err
	}
	failed := time.Now()
	if c.in.roundTrip == 0 {
		c.servers[leader].kill()
	} else if err := c.servers[leader].freeze(); err != nil {
		return err
	}
	if err := p.await(ctx, failed); err != nil {
		return fmt.Errorf("after the leader failed: %w", err)
	}
	written := p.finish()
	if err := c.in.checkDelay(fastest(written)); err != nil {
		return err
	}
	var ends []time.Time
	for _, w := range written {
		ends = append(ends, w.ended)
	}
	gap := longestGap(ends, failed)
	b.results.add(one.String(), failoverFigure, c.name, millis(gap))
	progress(one.String(), c.name, millis(gap), "ms")
	c.servers[leader].kill()
	_, err = c.start(ctx)
	return err
}

// written is a write that succeeded.
type written struct{ begun, ended time.Time }

// fastest returns the duration of the fastest of at least one write.
func fastest(writes []written) time.Duration {
	least := writes[0].ended.Sub(writes[0].begun)
	for _, w := range writes {
		least = min(least, w.ended.Sub(w.begun))
	}
	return least
}

// probes are writes that begin at regular times, even if earlier ones have not ended.
type probes struct {
	stop context.CancelFunc
	wait sync.WaitGroup

	mu      sync.Mutex
	written []written
	failed  int // not counting the writes that finish has cancelled
}

func startProbes(ctx context.Context, s system, every, timeout time.Duration) *probes {
	ctx, stop := context.WithCancel(ctx)
	p := &probes{stop: stop}
	p.wait.Go(func() {
		t := time.NewTicker(every)
		defer t.Stop()
		for i := 0; ; i++ {
			select {
			case <-ctx.Done():
				return
			case <-t.C:
				p.wait.Go(func() { p.probe(ctx, s, key(i%enough), timeout) })
			}
		}
	})
	return p
}

// probe makes one write. A failure is what the test expects while there is no leader.
func (p *probes) probe(ctx context.Context, s system, key string, timeout time.Duration) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	begun := time.Now()
	err := s.put(limited, key, value())
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.written = append(p.written, written{begun, time.Now()})
	} else if ctx.Err() == nil {
		p.failed++
	}
}

// await waits until enough writes have succeeded that began after a moment.
func (p *probes) await(ctx context.Context, since time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, failoverTime)
	defer cancel()
	for p.since(since) < enough {
		if err := pause(ctx, probeEvery); err != nil {
			return fmt.Errorf("only %d writes succeeded within %v", p.since(since), failoverTime)
		}
	}
	return nil
}

// since returns how many writes have succeeded that began after a moment.
func (p *probes) since(moment time.Time) (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.written {
		if w.begun.After(moment) {
			n++
		}
	}
	return n
}

// finish cancels all writes, and returns those that succeeded.
func (p *probes) finish() []written {
	p.stop()
	p.wait.Wait()
	return p.written
}
