//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/server/client"
)

const (
	expiringKeys   = 100_000
	expiringPrefix = "expiring/"
	// expiryDelay is the time from the first write until all keys expire together. It must be long
	// enough to write all the keys.
	expiryDelay = 30 * time.Second
)

// expiry measures how Raftarium behaves when many keys expire at the same moment.
func (b *bench) expiry(ctx context.Context, c *cluster) error {
	ours, deadline := c.system.(*raftarium).client, time.Now().Add(expiryDelay)
	if err := parallel(ctx, expiringKeys, func(ctx context.Context, i int) error {
		if time.Until(deadline) < 2*time.Second {
			return fmt.Errorf("only %d keys were written in time", i)
		}
		_, err := ours.PutTTL(ctx, expiringPrefix+key(i), value(), time.Until(deadline))
		return err
	}); err != nil {
		return err
	}

	if err := harness.Sleep(ctx, time.Until(deadline)-time.Second); err != nil {
		return err
	}

	first := c.Term(ctx)
	p := startProbes(ctx, c, 10*time.Millisecond, operationTimeout)
	defer p.finish()
	if err := awaitExpiry(ctx, ours); err != nil {
		return err
	}
	took := time.Since(deadline)

	// If the mass expiry triggers an election, give that election time to start.
	if err := harness.Sleep(ctx, time.Second); err != nil {
		return err
	}
	if _, err := c.await(ctx); err != nil {
		return err
	}

	last, slowest := c.Term(ctx), time.Duration(0)
	if first == 0 || last < first {
		return errors.New("the servers did not report their term")
	}
	for _, w := range p.finish() {
		slowest = max(slowest, w.ended.Sub(w.start))
	}

	add := func(figure string, v float64) { b.results.add(string(expiry), figure, ourName, v) }
	add(electionsFigure, float64(last-first))
	add("from the deadline until all keys are gone, ms", millis(took))
	add("slowest other write, ms", millis(slowest))
	add("failed writes", float64(p.failed))
	return nil
}

// awaitExpiry polls until all keys under expiringPrefix have been deleted.
func awaitExpiry(ctx context.Context, c *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		page, _, err := c.List(ctx, machine.List{Prefix: expiringPrefix, Keys: 1, NoValues: true})
		if err != nil {
			return fmt.Errorf("waiting for the keys to expire: %w", err)
		}
		if len(page.Entries) == 0 {
			return nil
		}
		if harness.Sleep(ctx, 10*time.Millisecond) != nil {
			return fmt.Errorf("the key %s has not expired", page.Entries[0].Key)
		}
	}
}
