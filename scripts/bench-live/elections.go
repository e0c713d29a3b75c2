//go:build linux

package main

import (
	"context"
	"errors"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/scripts/internal/stable"
)

// lightLoadInterval is the interval between writes while elections are counted.
const lightLoadInterval = 200 * time.Millisecond

// elections counts spurious elections in a cluster without faults. Counting starts once the new
// cluster has a stable leader. Every new term counts, even if no server won it.
func (b *bench) elections(ctx context.Context, bc benchCase, c *cluster) error {
	start := time.Now()
	if _, err := c.start(ctx); err != nil {
		return err
	}
	c.targetAll()
	starting := time.Since(start)

	first, took, err := stable.Await(ctx, c)
	if err != nil {
		return err
	}
	settled := (starting + took).Seconds()
	progress(bc.String(), c.name, settled, "s until stable")

	p := startProbes(ctx, c, lightLoadInterval, operationTimeout)
	defer p.finish()
	if err := harness.Sleep(ctx, b.opt.stableFor); err != nil {
		return err
	}

	// Both systems use pre-vote, so a cluster can lose its leader without a term increase. Check
	// that there still is a leader.
	if _, err := c.await(ctx); err != nil {
		return err
	}
	last := c.Term(ctx)
	if last < first {
		return errors.New("the servers did not report their term")
	}

	written := p.finish()
	if len(written) == 0 {
		return errors.New("no write succeeded")
	}

	b.results.add(bc.String(), electionsFigure, c.name, float64(last-first))
	b.results.add(bc.String(), "from the start until stable, s", c.name, settled)
	b.results.add(bc.String(), "failed writes", c.name, float64(p.failed))
	progress(bc.String(), c.name, float64(last-first), "elections")
	return c.condition.checkDelay(fastest(written))
}

var _ stable.Cluster = (*cluster)(nil)

// Term implements stable.Cluster.
func (c *cluster) Term(ctx context.Context) (highest uint64) {
	for i := range c.servers {
		ctx, cancel := context.WithTimeout(ctx, statusTimeout)
		if term, err := c.termOf(ctx, i); err == nil {
			highest = max(highest, term)
		}
		cancel()
	}
	return highest
}

// Write implements stable.Cluster.
func (c *cluster) Write(ctx context.Context) error { return c.put(ctx, key(0), value()) }
