//go:build linux

package main

import (
	"context"
	"time"
)

const (
	// restartsPerRound multiplies -rounds, because each restart includes a random election timeout.
	restartsPerRound = 3
	// tailCommands is the number of commands between the snapshot and the first restart.
	tailCommands = 150
)

// prepareRestart loads the bulk data into each replica, waits for a snapshot, appends tailCommands
// further commands, and then kills the replicas.
func (c *embeddedCluster) prepareRestart(ctx context.Context) error {
	defer c.kill()
	// After one write, every machine has a position, and no entry is waiting to be applied.
	if err := c.write(ctx, 1); err != nil {
		return err
	}
	if err := c.callEach(ctx, "AddBulk"); err != nil {
		return err
	}
	if err := c.write(ctx, databaseKeys); err != nil {
		return err
	}
	if err := c.callEach(ctx, "AwaitSnapshot"); err != nil {
		return err
	}
	return c.write(ctx, tailCommands)
}

// restart starts the killed replicas, records the time until a write succeeds, checks their data,
// and kills them again.
func (b *bench) restart(ctx context.Context, c *embeddedCluster) error {
	defer c.kill()
	start := time.Now()
	if err := c.start(ctx); err != nil {
		return err
	}
	if err := c.await(ctx, func(ctx context.Context) error {
		leader, err := c.awaitLeader(ctx)
		if err != nil {
			return err
		}
		return call(ctx, c.replicas[leader], "Probe", struct{}{}, nil)
	}); err != nil {
		return err
	}
	serving := time.Since(start)

	var starting, cpu time.Duration
	var bytesRead uint64
	for _, replica := range c.replicas {
		var r RestartResult
		if err := call(ctx, replica, "Restarted", struct{}{}, &r); err != nil {
			return err
		}
		starting += r.Started.Sub(start)
		cpu += r.CPU
		bytesRead += r.BytesRead
	}
	const name = string(databaseRestart)
	b.results.add(name, "until the first write, ms", c.name, millis(serving))
	b.results.add(name, "until the library has started, ms", c.name, millis(starting)/clusterSize)
	b.results.add(name, "read by a server, MB", c.name, float64(bytesRead)/clusterSize/1e6)
	b.results.add(name, "CPU of a server, ms", c.name, millis(cpu)/clusterSize)
	progress(name, c.name, millis(serving), "ms")
	return c.awaitApplied(ctx)
}
