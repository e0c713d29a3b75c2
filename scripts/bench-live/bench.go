package main

import (
	"context"
	"fmt"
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

// bench has the settings and the results so far.
type bench struct {
	opt      *options
	dir      string
	programs programs
	results  results
}

// measure measures all cases. Those that compete for processors run one after the other.
func (b *bench) measure(ctx context.Context) error {
	inTurns := map[condition][]benchCase{}
	var conditions []condition
	var failovers, counts []benchCase
	for _, one := range b.opt.cases {
		switch {
		case one.kind == million || one.kind == expiry:
		case one.kind == elections:
			counts = append(counts, one)
			b.results.ElectionSeconds = b.opt.stableFor.Seconds()
		case one.kind == failover && one.in != loopback:
			failovers = append(failovers, one)
		default:
			if inTurns[one.in] == nil {
				conditions = append(conditions, one.in)
			}
			inTurns[one.in] = append(inTurns[one.in], one)
		}
	}
	for _, in := range conditions {
		if err := b.inTurns(ctx, in, inTurns[in]); err != nil {
			return err
		}
	}
	if err := b.sideBySide(ctx, failovers, b.slowFailovers); err != nil {
		return err
	}
	if b.has(million) {
		if err := b.million(ctx); err != nil {
			b.results.fail(string(million), ourName, err)
		}
	}
	if b.has(expiry) {
		if err := b.expiry(ctx); err != nil {
			b.results.fail(string(expiry), ourName, err)
		}
	}
	return b.sideBySide(ctx, counts, b.elections)
}

// inTurns measures cases on one cluster of each system, in turns: size first, on the new clusters,
// then the loads in rounds, and failover last, because it restarts servers.
func (b *bench) inTurns(ctx context.Context, in condition, cases []benchCase) error {
	pair, err := b.newPair(in)
	if err != nil {
		return err
	}
	for _, c := range pair {
		defer c.end()
		if err := b.prepare(ctx, c, cases); err != nil {
			for _, one := range cases {
				b.results.fail(one.String(), c.name, err)
			}
		}
	}
	both := func(one benchCase, round int, f func(*cluster) error) {
		for _, c := range []*cluster{pair[round%2], pair[1-round%2]} { // each is first in turn
			b.try(one, c, func() error { return f(c) })
		}
	}
	for round := 0; round < b.opt.rounds && ctx.Err() == nil; round++ {
		if err := b.limits(in); err != nil {
			return err
		}
		for _, one := range cases {
			if one.clients > 0 {
				both(one, round, func(c *cluster) error { return b.load(ctx, one, round, c) })
			}
		}
	}
	for round := 0; round < b.opt.rounds && ctx.Err() == nil; round++ {
		for _, one := range cases {
			switch {
			case one.kind == rest && round < restRounds:
				both(one, round, func(c *cluster) error { return b.rest(ctx, c) })
			case one.kind == failover:
				both(one, round, func(c *cluster) error { return b.failover(ctx, one, c) })
			}
		}
	}
	return ctx.Err()
}

// try runs a measurement and records its failure. It skips a case that the system has failed
// before.
func (b *bench) try(one benchCase, c *cluster, measure func() error) {
	if b.results.failed(one.String(), c.name) {
		return
	}
	if err := measure(); err != nil {
		b.results.fail(one.String(), c.name, err)
	}
}

func (b *bench) has(k kind) bool {
	return slices.Contains(b.opt.cases, benchCase{kind: k})
}

// limits measures how fast the disk and loopback are without a server, or how precise a relay is.
func (b *bench) limits(in condition) error {
	if in != loopback {
		return b.relayLimit(in)
	}
	synced, err := syncTime(b.dir)
	if err != nil {
		return fmt.Errorf("measuring the disk: %w", err)
	}
	there, err := roundTrip(0)
	if err != nil {
		return fmt.Errorf("measuring loopback: %w", err)
	}
	b.results.SyncMicros = append(b.results.SyncMicros, micros(synced))
	b.results.RoundTripMicros = append(b.results.RoundTripMicros, micros(there))
	return nil
}

// relayLimit measures, once, the round trip that a relay really adds.
func (b *bench) relayLimit(in condition) error {
	set := in.roundTrip.String()
	if _, known := b.results.RelayMicros[set]; known || in.roundTrip == 0 {
		return nil
	}
	there, err := roundTrip(in.roundTrip)
	if err != nil {
		return fmt.Errorf("measuring the relay: %w", err)
	}
	if b.results.RelayMicros == nil {
		b.results.RelayMicros = map[string]float64{}
	}
	b.results.RelayMicros[set] = micros(there)
	return nil
}

// prepare starts a cluster and writes each key at least once. With a delay that can take long, so
// it is then done only for reads. If size is one of the cases, prepare records the memory and the
// disk space that a server uses.
func (b *bench) prepare(ctx context.Context, c *cluster, cases []benchCase) error {
	leader, err := c.start(ctx)
	if err != nil {
		return err
	}
	c.aim(leader)
	number, sized := b.opt.keys, slices.Contains(cases, benchCase{kind: size})
	switch reading := func(one benchCase) bool { return one.kind == reads }; {
	case sized:
		number = max(number, sizeWrites)
	case c.in != loopback && !slices.ContainsFunc(cases, reading):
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

// load measures one load on one cluster.
func (b *bench) load(ctx context.Context, one benchCase, round int, c *cluster) error {
	leader, err := c.await(ctx)
	if err != nil {
		return err
	}
	c.aim(leader)
	operation := b.operation(one.kind, c)
	var w *watchers
	if one.kind == watched || one.kind == fanout {
		if w, err = startWatchers(ctx, one.kind, c, leader); err != nil {
			return err
		}
		defer w.stop()
		operation = w.write(c, b.opt.keys)
	}
	l := startLoad(ctx, one.clients, operation)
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
		b.results.Notes = append(b.results.Notes, fmt.Sprintf("%v: %d operations of %s failed, "+
			"the "+
			"first one with: %v", one, len(failed), c.name, failed[0]))
	}
	if len(times) == 0 {
		return fmt.Errorf("%s has completed no operation in %v; its errors: %v", c.name,
			used.length, failed[:min(1, len(failed))])
	}
	if err := c.in.checkDelay(times[0]); err != nil && one.kind == writes {
		return err
	}
	b.record(one.String(), c.name, times, used)
	if w != nil {
		delays, err := w.finish(used)
		if err != nil {
			return err
		}
		b.results.add(one.String(), arrivalFigure, c.name, millis(percentile(delays, 0.5)))
		b.results.add(one.String(), lateArrivalFigure, c.name, millis(percentile(delays, 0.99)))
	}
	return profiled()
}

// record adds the figures of a load.
func (b *bench) record(one, system string, times []time.Duration, used usage) {
	count := float64(len(times))
	add := func(figure string, value float64) { b.results.add(one, figure, system, value) }
	add(throughputFigure, count/used.length.Seconds())
	add("p50, ms", millis(percentile(times, 0.5)))
	add("p99, ms", millis(percentile(times, 0.99)))
	add("CPU of the servers, µs an operation", micros(used.servers)/count)
	add("CPU of the client, µs an operation", micros(used.client)/count)
	progress(one, system, count/used.length.Seconds(), "operations/s")
}

// rest records the processor time that an idle cluster uses.
func (b *bench) rest(ctx context.Context, c *cluster) error {
	used, err := c.use(ctx, restTime)
	if err != nil {
		return err
	}
	share := 100 * used.servers.Seconds() / used.length.Seconds()
	b.results.add("rest", "CPU of the servers, % of a core", c.name, share)
	progress("rest", c.name, share, "% of a core")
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
