package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"
)

const (
	// sizeWrites is the number of writes before the size of a system is measured.
	sizeWrites = 50_000
	// fillClients is how many clients write them.
	fillClients = 64
	// restRounds is the most rounds of the case rest, and restTime the length of each. The system
	// counts processor time in steps of 10 ms, so an idle cluster needs a long one.
	restRounds = 3
	restTime   = 5 * time.Second
)

// bench has both clusters and the results so far.
type bench struct {
	opt      *options
	dir      string
	clusters []*cluster // ours first
	results  results
}

// start starts both clusters, and waits until they have leaders.
func (b *bench) start(ctx context.Context, p programs) error {
	ours, err := newRaftarium(b.dir, p)
	if err != nil {
		return err
	}
	b.clusters = append(b.clusters, ours)
	theirs, err := newEtcd(b.dir, p, b.opt.etcd)
	if err != nil {
		return err
	}
	b.clusters = append(b.clusters, theirs)
	for _, c := range b.clusters {
		if err := c.start(); err != nil {
			return err
		}
	}
	for _, c := range b.clusters {
		if err := c.await(ctx); err != nil {
			return err
		}
	}
	return nil
}

// close ends both clusters.
func (b *bench) close() {
	for _, c := range b.clusters {
		if err := c.end(); err != nil {
			fmt.Fprintf(os.Stderr, "closing the client of %s: %v\n", c.name, err)
		}
	}
}

// measure measures all cases: size first, on new clusters, then the loads in rounds, and failover
// last, because it restarts servers.
func (b *bench) measure(ctx context.Context) error {
	for _, c := range b.clusters {
		if err := b.size(ctx, c); err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
	}
	for round := range b.opt.rounds {
		if err := b.limits(); err != nil {
			return err
		}
		for _, one := range b.opt.cases {
			if one.clients == 0 {
				continue
			}
			err := b.inTurns(round, func(c *cluster) error { return b.load(ctx, one, round, c) })
			if err != nil {
				return fmt.Errorf("%v: %w", one, err)
			}
		}
	}
	for round := range b.opt.rounds {
		if b.has(rest) && round < restRounds {
			if err := b.rest(ctx); err != nil {
				return err
			}
		}
		if b.has(failover) {
			err := b.inTurns(round, func(c *cluster) error { return b.failover(ctx, c) })
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (b *bench) has(k kind) bool {
	return slices.Contains(b.opt.cases, benchCase{kind: k})
}

// inTurns calls a function for each cluster. Each is first in every other round.
func (b *bench) inTurns(round int, f func(c *cluster) error) error {
	if err := f(b.clusters[round%2]); err != nil {
		return err
	}
	return f(b.clusters[1-round%2])
}

// limits measures how fast the disk and loopback are without a server.
func (b *bench) limits() error {
	synced, err := syncTime(b.dir)
	if err != nil {
		return fmt.Errorf("measuring the disk: %w", err)
	}
	there, err := roundTrip()
	if err != nil {
		return fmt.Errorf("measuring loopback: %w", err)
	}
	b.results.SyncMicros = append(b.results.SyncMicros, micros(synced))
	b.results.RoundTripMicros = append(b.results.RoundTripMicros, micros(there))
	return nil
}

// size writes each key at least once. If size is one of the cases, it then records the memory and the
// disk space that a server uses.
func (b *bench) size(ctx context.Context, c *cluster) error {
	number := b.opt.keys
	if b.has(size) {
		number = max(number, sizeWrites)
	}
	leader, err := c.leader(ctx)
	if err != nil {
		return err
	}
	c.aim(leader)
	if err := b.fill(ctx, c, number); err != nil || !b.has(size) {
		return err
	}
	memory, err := c.memory()
	if err != nil {
		return err
	}
	disk, err := diskUse(c.dir)
	if err != nil {
		return err
	}
	after := fmt.Sprintf("%d writes", number)
	b.results.add(after, "memory of a server, MB", c.name, float64(memory)/clusterSize/1e6)
	b.results.add(after, "disk of a server, MB", c.name, float64(disk)/clusterSize/1e6)
	return nil
}

// load measures one load on one cluster.
func (b *bench) load(ctx context.Context, one benchCase, round int, c *cluster) error {
	leader, err := c.leader(ctx)
	if err != nil {
		return err
	}
	c.aim(leader)
	l := startLoad(ctx, one.clients, b.operation(one.kind, c))
	defer l.finish(time.Time{}, time.Time{}) // after an error
	if err := pause(ctx, warmUp); err != nil {
		return err
	}
	profiled := func() error { return nil }
	if b.opt.profile != "" && round == b.opt.rounds-1 {
		profiled = b.startProfile(ctx, one, c, leader)
	}
	used, err := c.use(ctx, b.opt.length)
	if err != nil {
		return err
	}
	times, failed := l.finish(used.at.Add(-used.length), used.at)
	if len(failed) > 0 {
		b.results.Notes = append(b.results.Notes, fmt.Sprintf("%v: %d operations of %s failed, the "+
			"first one with: %v", one, len(failed), c.name, failed[0]))
	}
	if len(times) == 0 {
		return fmt.Errorf("%s has completed no operation in %v; its errors: %v", c.name,
			used.length, failed[:min(1, len(failed))])
	}
	b.record(one.String(), c.name, times, used)
	return profiled()
}

// record adds the figures of a load.
func (b *bench) record(one, system string, times []time.Duration, used usage) {
	count := float64(len(times))
	add := func(figure string, value float64) { b.results.add(one, figure, system, value) }
	add("operations/s", count/used.length.Seconds())
	add("p50, ms", millis(percentile(times, 0.5)))
	add("p99, ms", millis(percentile(times, 0.99)))
	add("CPU of the servers, µs an operation", micros(used.servers)/count)
	add("CPU of the client, µs an operation", micros(used.client)/count)
	progress(one, system, count/used.length.Seconds(), "operations/s")
}

// rest records the processor time that idle clusters use.
func (b *bench) rest(ctx context.Context) error {
	for _, c := range b.clusters {
		used, err := c.use(ctx, restTime)
		if err != nil {
			return err
		}
		share := 100 * used.servers.Seconds() / used.length.Seconds()
		b.results.add("rest", "CPU of the servers, % of a core", c.name, share)
		progress("rest", c.name, share, "% of a core")
	}
	return nil
}

// pause waits for a time, or until the program is interrupted.
func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
func micros(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }
