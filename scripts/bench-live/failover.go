//go:build linux

package main

import (
	"context"
	"fmt"
	"sync"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/scripts/internal/stable"
)

const (
	// probeInterval is the interval at which probe writes are started. Each write runs in its own
	// goroutine, so a write that blocks while there is no leader does not delay the next one.
	probeInterval = 5 * time.Millisecond
	// probeTimeout is the timeout of a probe write. It indirectly limits the number of probe writes
	// in flight.
	probeTimeout = 3 * time.Second
	// With injected latency, failovers take seconds and many clusters run at once. Probe writes are
	// therefore less frequent and use the longer operationTimeout, and the number of rounds is
	// limited to slowRounds.
	slowProbeInterval = 25 * time.Millisecond
	slowRounds        = 9
	// maxFailedRounds is the number of failed rounds after which slowFailovers gives up.
	maxFailedRounds = 3
	// minProbes is the number of writes that must succeed before and after the leader fails.
	minProbes = 50
	// failoverTimeout limits the wait for minProbes successful writes.
	failoverTimeout = 30 * time.Second
)

// slowFailovers measures repeated failovers of a cluster with injected latency. If a round fails,
// the failure is recorded and all servers are restarted for the next round.
func (b *bench) slowFailovers(ctx context.Context, bc benchCase, c *cluster) error {
	c.targetAll()
	for round, failed := 1, 0; round <= min(b.opt.rounds, slowRounds); round++ {
		err := b.slowFailover(ctx, bc, c)
		if err == nil {
			continue
		}
		err = fmt.Errorf("round %d: %w", round, err)
		failed++
		if failed == maxFailedRounds || ctx.Err() != nil {
			return err
		}
		b.results.fail(bc.String(), c.name, err)
		for _, p := range c.servers {
			p.Kill()
		}
	}
	return nil
}

// slowFailover waits for a stable leader and then measures one failover.
func (b *bench) slowFailover(ctx context.Context, bc benchCase, c *cluster) error {
	if _, err := c.start(ctx); err != nil {
		return err
	}
	if _, _, err := stable.Await(ctx, c); err != nil {
		return err
	}
	return b.failover(ctx, bc, c)
}

// failover takes the leader down, records the longest interval without a successful write, and
// restarts the server. With injected network latency the leader is suspended with SIGSTOP, so its
// connections stay open. Otherwise it is killed, which closes them.
func (b *bench) failover(ctx context.Context, bc benchCase, c *cluster) error {
	every, timeout := probeInterval, probeTimeout
	if c.condition != loopback {
		every, timeout = slowProbeInterval, operationTimeout
	}

	c.targetAll()
	p := startProbes(ctx, c, every, timeout)
	defer p.finish() // stops the probes on early returns
	if err := p.await(ctx, time.Time{}); err != nil {
		return fmt.Errorf("before the leader failed: %w", err)
	}

	leader, err := c.await(ctx)
	if err != nil {
		return err
	}

	failed := time.Now()
	if c.condition.roundTrip == 0 {
		c.servers[leader].Kill()
	} else if err := c.servers[leader].Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	if err := p.await(ctx, failed); err != nil {
		return fmt.Errorf("after the leader failed: %w", err)
	}

	written := p.finish()
	if err := c.condition.checkDelay(fastest(written)); err != nil {
		return err
	}

	var ends []time.Time
	for _, w := range written {
		ends = append(ends, w.ended)
	}
	gap := longestGap(ends, failed)
	b.results.add(bc.String(), failoverFigure, c.name, millis(gap))
	progress(bc.String(), c.name, millis(gap), "ms")

	// A leader that was only suspended must exit before it can be restarted.
	c.servers[leader].Kill()
	_, err = c.start(ctx)
	return err
}

// writeSpan holds the start and end time of a successful write.
type writeSpan struct{ start, ended time.Time }

// fastest returns the shortest duration among writes, which must not be empty.
func fastest(writes []writeSpan) time.Duration {
	least := writes[0].ended.Sub(writes[0].start)
	for _, w := range writes {
		least = min(least, w.ended.Sub(w.start))
	}
	return least
}

// probes is an open-loop load: it starts writes at a fixed interval, whether or not earlier writes
// have completed.
type probes struct {
	stop context.CancelFunc
	wait sync.WaitGroup

	mu      sync.Mutex
	written []writeSpan
	failed  int // excludes writes cancelled by finish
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
				p.wait.Go(func() { p.probe(ctx, s, key(i%minProbes), timeout) })
			}
		}
	})
	return p
}

// probe performs one write and records the outcome. Failures are expected while there is no leader.
func (p *probes) probe(ctx context.Context, s system, key string, timeout time.Duration) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	start := time.Now()
	err := s.put(limited, key, value())
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.written = append(p.written, writeSpan{start, time.Now()})
	} else if ctx.Err() == nil {
		p.failed++
	}
}

// await waits until minProbes writes that started after since have succeeded.
func (p *probes) await(ctx context.Context, since time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, failoverTimeout)
	defer cancel()
	if harness.Poll(ctx, probeInterval, func() bool { return p.since(since) >= minProbes }) != nil {
		return fmt.Errorf("only %d writes succeeded within %v", p.since(since), failoverTimeout)
	}
	return nil
}

// since returns the number of successful writes that started after moment.
func (p *probes) since(moment time.Time) (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.written {
		if w.start.After(moment) {
			n++
		}
	}
	return n
}

// finish cancels the writes in flight and returns all successful writes.
func (p *probes) finish() []writeSpan {
	p.stop()
	p.wait.Wait()
	return p.written
}
