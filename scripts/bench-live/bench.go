//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

const (
	// sizeWrites is the number of writes made before memory and disk use are measured.
	sizeWrites = 50_000
	// fillClients is the number of concurrent clients that preload keys.
	fillClients = 64
	// idleRounds is the maximum number of rounds of the case "rest", which measures an idle
	// cluster, and idleRoundTime is the length of a round. Linux counts CPU time in ticks of 10 ms,
	// so the rounds must be long.
	idleRounds    = 3
	idleRoundTime = 5 * time.Second
)

// bench holds the options of a run and the results collected so far.
type bench struct {
	opt      *options
	dir      string
	programs programs
	results  results
}

// measure runs all selected cases. CPU-bound cases run sequentially; cases that mostly wait run
// concurrently.
func (b *bench) measure(ctx context.Context) error {
	if isEmbedded(b.opt.against) {
		return b.measureEmbedded(ctx)
	}

	sequential := map[condition][]benchCase{}
	var conditions []condition
	var failovers, counts []benchCase
	for _, bc := range b.opt.cases {
		switch {
		case bc.kind == million || bc.kind == expiry:
		case bc.kind == elections:
			counts = append(counts, bc)
			b.results.ElectionSeconds = b.opt.stableFor.Seconds()
		case bc.kind == failover && bc.in != loopback:
			failovers = append(failovers, bc)
		default:
			if sequential[bc.in] == nil {
				conditions = append(conditions, bc.in)
			}
			sequential[bc.in] = append(sequential[bc.in], bc)
		}
	}

	for _, in := range conditions {
		if err := b.alternate(ctx, in, sequential[in]); err != nil {
			return err
		}
	}
	if err := b.runConcurrently(ctx, failovers, b.slowFailovers); err != nil {
		return err
	}

	b.raftariumOnly(ctx, million, b.million)
	b.raftariumOnly(ctx, expiry, b.expiry)
	return b.runConcurrently(ctx, counts, b.elections)
}

// alternate runs cases on one Raftarium cluster and one etcd cluster, alternating between the two.
// Size is measured first, while the clusters are new, then the load cases, and failover last,
// because it restarts servers.
func (b *bench) alternate(ctx context.Context, in condition, cases []benchCase) error {
	pair, err := b.newPair(in)
	if err != nil {
		return err
	}

	for _, c := range pair {
		defer c.destroy()
		if err := b.prepare(ctx, c, cases); err != nil {
			for _, bc := range cases {
				b.results.fail(bc.String(), c.name, err)
			}
		}
	}

	both := func(bc benchCase, round int, f func(*cluster) error) {
		for _, c := range []*cluster{pair[round%2], pair[1-round%2]} { // swap the order every round
			b.try(bc, c, func() error { return f(c) })
		}
	}

	for round := 0; round < b.opt.rounds && ctx.Err() == nil; round++ {
		if err := b.measureBaseline(in); err != nil {
			return err
		}
		for _, bc := range cases {
			if bc.clients > 0 {
				both(bc, round, func(c *cluster) error { return b.load(ctx, bc, round, c) })
			}
		}
	}

	for round := 0; round < b.opt.rounds && ctx.Err() == nil; round++ {
		for _, bc := range cases {
			switch {
			case bc.kind == rest && round < idleRounds:
				both(bc, round, func(c *cluster) error { return b.idle(ctx, c) })
			case bc.kind == failover:
				both(bc, round, func(c *cluster) error { return b.failover(ctx, bc, c) })
			}
		}
	}
	return ctx.Err()
}

// try runs measure and records any error as a failure of the case. It does nothing if this system
// has already failed the case.
func (b *bench) try(bc benchCase, c *cluster, measure func() error) {
	if b.results.failed(bc.String(), c.name) {
		return
	}
	if err := measure(); err != nil {
		b.results.fail(bc.String(), c.name, err)
	}
}

// raftariumOnly runs a case that has no etcd counterpart on a new cluster, if the case is selected.
func (b *bench) raftariumOnly(ctx context.Context, k kind,
	measure func(context.Context, *cluster) error) {
	if !slices.Contains(b.opt.cases, benchCase{kind: k}) {
		return
	}
	dir, err := os.MkdirTemp(b.dir, string(k))
	var c *cluster
	if err == nil {
		c, err = newRaftarium(dir, b.programs, loopback)
	}
	if err == nil {
		defer c.destroy()
		_, err = c.start(ctx)
	}
	if err == nil {
		err = measure(ctx, c)
	}
	if err != nil {
		b.results.fail(string(k), ourName, err)
	}
}

// measureBaseline measures the machine's fsync latency and loopback round-trip time without any
// server. Under an injected delay it measures the relay's accuracy instead.
func (b *bench) measureBaseline(in condition) error {
	if in != loopback {
		return b.measureRelay(in)
	}
	synced, err := syncTime(b.dir)
	if err != nil {
		return fmt.Errorf("measuring the disk: %w", err)
	}
	rtt, err := roundTrip(0)
	if err != nil {
		return fmt.Errorf("measuring loopback: %w", err)
	}
	b.results.SyncMicros = append(b.results.SyncMicros, micros(synced))
	b.results.RoundTripMicros = append(b.results.RoundTripMicros, micros(rtt))
	return nil
}

// measureRelay measures the actual round-trip time through a relay, once per configured delay.
func (b *bench) measureRelay(in condition) error {
	set := in.roundTrip.String()
	if _, known := b.results.RelayMicros[set]; known || in.roundTrip == 0 {
		return nil
	}
	rtt, err := roundTrip(in.roundTrip)
	if err != nil {
		return fmt.Errorf("measuring the relay: %w", err)
	}
	if b.results.RelayMicros == nil {
		b.results.RelayMicros = map[string]float64{}
	}
	b.results.RelayMicros[set] = micros(rtt)
	return nil
}

// prepare starts a cluster and writes each key at least once. Under an injected delay preloading is
// slow, so it is skipped unless a case reads the keys. If the case "size" is selected, prepare also
// records the memory and disk use per server.
func (b *bench) prepare(ctx context.Context, c *cluster, cases []benchCase) error {
	leader, err := c.start(ctx)
	if err != nil {
		return err
	}
	c.targetLeader(leader)

	number, sized := b.opt.keys, slices.Contains(cases, benchCase{kind: size})
	switch reading := func(bc benchCase) bool { return bc.kind == reads }; {
	case sized:
		number = max(number, sizeWrites)
	case c.condition != loopback && !slices.ContainsFunc(cases, reading):
		number = 0
	}
	if err := b.fill(ctx, c, number); err != nil || !sized {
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

// load runs one round of a read, write or watch workload on a cluster and records the results.
func (b *bench) load(ctx context.Context, bc benchCase, round int, c *cluster) error {
	leader, err := c.await(ctx)
	if err != nil {
		return err
	}
	c.targetLeader(leader)

	operation := b.operation(bc.kind, c)
	var w *watchers
	if bc.kind == watched || bc.kind == fanout {
		if w, err = startWatchers(ctx, bc.kind, c, leader); err != nil {
			return err
		}
		defer w.stop()
		operation = w.write(c, b.opt.keys)
	}

	l := startLoad(ctx, bc.clients, operation)
	defer l.finish(time.Time{}, time.Time{}) // stops the clients on early returns
	if err := harness.Sleep(ctx, warmUp); err != nil {
		return err
	}

	profiled := func() error { return nil }
	if b.opt.profile != "" && round == b.opt.rounds-1 {
		profiled = b.startProfile(ctx, bc, c, leader)
	}
	used, err := c.measureCPU(ctx, b.opt.length)
	if err != nil {
		return err
	}

	times, failed := l.finish(used.at.Add(-used.length), used.at)
	if len(failed) > 0 {
		b.results.Notes = append(b.results.Notes, fmt.Sprintf("%v: %d operations of %s failed, "+
			"the first one with: %v", bc, len(failed), c.name, failed[0]))
	}
	if len(times) == 0 {
		return fmt.Errorf("%s has completed no operation in %v; its errors: %v", c.name,
			used.length, failed[:min(1, len(failed))])
	}
	if err := c.condition.checkDelay(times[0]); err != nil && bc.kind == writes {
		return err
	}

	b.record(bc.String(), c.name, times, used)
	if w != nil {
		delays, err := w.finish(used)
		if err != nil {
			return err
		}
		p50, p99 := harness.Percentile(delays, 0.5), harness.Percentile(delays, 0.99)
		b.results.add(bc.String(), "from a write to its watcher, p50, ms", c.name, millis(p50))
		b.results.add(bc.String(), "from a write to its watcher, p99, ms", c.name, millis(p99))
	}

	return profiled()
}

// record adds the throughput, latency and CPU use of one round to the results.
func (b *bench) record(bc, system string, times []time.Duration, used usage) {
	count := float64(len(times))
	add := func(figure string, value float64) { b.results.add(bc, figure, system, value) }
	add("operations/s", count/used.length.Seconds())
	add("p50, ms", millis(harness.Percentile(times, 0.5)))
	add("p99, ms", millis(harness.Percentile(times, 0.99)))
	add("CPU of the servers, µs an operation", micros(used.servers)/count)
	add("CPU of the client, µs an operation", micros(used.client)/count)
	progress(bc, system, count/used.length.Seconds(), "operations/s")
}

// idle records the CPU use of a cluster that receives no requests.
func (b *bench) idle(ctx context.Context, c *cluster) error {
	used, err := c.measureCPU(ctx, idleRoundTime)
	if err != nil {
		return err
	}
	share := 100 * used.servers.Seconds() / used.length.Seconds()
	b.results.add("rest", "CPU of the servers, % of a core", c.name, share)
	progress("rest", c.name, share, "% of a core")
	return nil
}

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
func micros(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }
