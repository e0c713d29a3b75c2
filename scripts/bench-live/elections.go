package main

import (
	"context"
	"errors"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/stable"
)

// lightLoad is the time between two writes while elections are counted.
const lightLoad = 200 * time.Millisecond

// elections counts the elections of a cluster in which nothing fails. It starts counting when the
// new cluster has a stable leader. Each term counts, whether or not a server has won it.
func (b *bench) elections(ctx context.Context, one benchCase, c *cluster) error {
	start := time.Now()
	if _, err := c.start(ctx); err != nil {
		return err
	}
	c.aimAnywhere()
	starting := time.Since(start)
	first, took, err := stable.Await(ctx, c)
	if err != nil {
		return err
	}
	settled := (starting + took).Seconds()
	progress(one.String(), c.name, settled, "s until stable")
	p := startProbes(ctx, c, lightLoad, patience)
	defer p.finish()
	if err := pause(ctx, b.opt.stableFor); err != nil {
		return err
	}
	// Without a leader the term need not rise, because both systems use pre-vote.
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
	b.results.add(one.String(), electionsFigure, c.name, float64(last-first))
	b.results.add(one.String(), "from the start until stable, s", c.name, settled)
	b.results.add(one.String(), "failed writes", c.name, float64(p.failed))
	progress(one.String(), c.name, float64(last-first), "elections")
	return c.in.checkDelay(fastest(written))
}

var _ stable.Cluster = (*cluster)(nil)

// Term implements stable.Cluster.
func (c *cluster) Term(ctx context.Context) (highest uint64) {
	for i := range c.servers {
		ctx, cancel := context.WithTimeout(ctx, statusTime)
		if term, err := c.termOf(ctx, i); err == nil {
			highest = max(highest, term)
		}
		cancel()
	}
	return highest
}

// Write implements stable.Cluster.
func (c *cluster) Write(ctx context.Context) error { return c.put(ctx, key(0), value()) }
