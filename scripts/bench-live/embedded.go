//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
)

// embeddedSetup is what cases must have in common to run on the same clusters.
type embeddedSetup struct {
	database, restart bool
	in                condition
}

// measureEmbedded runs the cases on Raftarium and hashicorp/raft, one setup after the other.
func (b *bench) measureEmbedded(ctx context.Context) error {
	var setups []embeddedSetup
	cases := map[embeddedSetup][]benchCase{}
	for _, bc := range b.opt.cases {
		setup := embeddedSetup{bc.kind.usesDatabase(), bc.kind == databaseRestart, bc.in}
		if cases[setup] == nil {
			setups = append(setups, setup)
		}
		cases[setup] = append(cases[setup], bc)
	}
	for _, setup := range setups {
		if err := b.alternateEmbedded(ctx, setup, cases[setup]); err != nil {
			return err
		}
	}
	return nil
}

// alternateEmbedded runs cases on a new cluster of each library, alternating between the two.
func (b *bench) alternateEmbedded(ctx context.Context, setup embeddedSetup,
	cases []benchCase) error {
	// The data stays until the run ends, because deleting it could slow down the next fsyncs.
	dir, err := os.MkdirTemp(b.dir, "embedded")
	if err != nil {
		return err
	}

	pair := []*embeddedCluster{{name: ourName}, {name: b.opt.against}}
	for _, c := range pair {
		defer c.kill()
		if err := c.create(ctx, dir, setup); err != nil {
			return fmt.Errorf("preparing %s for %v: %w", c.name, cases[0], err)
		}
	}

	rounds := b.opt.rounds
	if setup.restart {
		rounds *= restartsPerRound
	}
	for round := range rounds {
		if err := b.measureBaseline(loopback); err != nil {
			return err
		}
		for _, bc := range cases {
			for _, c := range []*embeddedCluster{pair[round%2], pair[1-round%2]} {
				if setup.restart {
					err = b.restart(ctx, c)
				} else {
					err = b.loadEmbedded(ctx, bc, round, c)
				}
				if err != nil {
					return fmt.Errorf("%v on %s: %w", bc, c.name, err)
				}
			}
		}
	}
	return nil
}

// loadEmbedded runs one round in the leader's process, and records the results.
func (b *bench) loadEmbedded(ctx context.Context, bc benchCase, round int,
	c *embeddedCluster) error {
	leader, err := c.awaitLeader(ctx)
	if err != nil {
		return err
	}

	// These arrays start with the leader.
	var profiles [clusterSize]string
	var cores [clusterSize]float64
	var errs [clusterSize]error
	if b.opt.profile != "" && round == b.opt.rounds-1 {
		prefix := filepath.Join(b.opt.profile, fmt.Sprintf("%v-%s", bc, c.name))
		profiles[0], profiles[1] = prefix+".pprof", prefix+"-follower.pprof"
	}

	var observers sync.WaitGroup
	for i, profile := range profiles {
		observers.Go(func() {
			errs[i] = call(ctx, c.replicas[(leader+i)%clusterSize], "Observe",
				ObserveRequest{b.opt.length, profile}, &cores[i])
		})
	}

	var r LoadResult
	err = call(ctx, c.replicas[leader], "Load", LoadRequest{bc.kind, bc.clients, b.opt.length}, &r)
	observers.Wait()
	if err := errors.Join(err, errors.Join(errs[:]...)); err != nil {
		return errors.Join(err, c.exitError())
	}
	if err := bc.in.checkDelay(r.Fastest); err != nil {
		return err
	}

	b.recordEmbedded(bc, c.name, &r, cores)
	if bc.kind != databaseReads {
		c.succeeded, c.failed = c.succeeded+r.Succeeded, c.failed+r.Failed
	}
	return c.awaitApplied(ctx)
}

// recordEmbedded adds one round to the results. cores is the CPU use of each replica, starting with
// the leader.
func (b *bench) recordEmbedded(bc benchCase, system string, r *LoadResult,
	cores [clusterSize]float64) {
	calls := "commands"
	if bc.kind == databaseReads {
		calls = "reads"
	}
	if r.Failed > 0 {
		b.results.Notes = append(b.results.Notes, fmt.Sprintf("%v: %d %s of %s failed, the "+
			"first one with: %s", bc, r.Failed, calls, system, r.FirstError))
	}
	var allCores float64
	for _, used := range cores {
		allCores += used
	}
	add := func(figure string, value float64) { b.results.add(bc.String(), figure, system, value) }
	add(calls+"/s", r.PerSecond)
	add("p50, ms", millis(r.P50))
	add("p99, ms", millis(r.P99))
	add("CPU of the servers, µs an operation", 1e6*allCores/r.PerSecond)
	add("CPU of the leader, µs an operation", 1e6*cores[0]/r.PerSecond)
	progress(bc.String(), system, r.PerSecond, calls+"/s")
}
