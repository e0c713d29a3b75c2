package main

import (
	"errors"
	"fmt"
	"strconv"
	"sync"
)

// rate is the speed of a search, per second of CPU time.
type rate struct{ runs, simulated float64 }

// speed measures the speed of the search, and compares it with that of the program named by
// -baseline, if any. The two run at the same time, so that other load on the machine affects both.
func (b *bench) speed() error {
	baseline := *b
	baseline.program = b.baseline

	for _, name := range typical {
		dir, err := b.write(name, latestYear)
		if err != nil {
			return err
		}

		var before rate
		var baselineErr error
		var group sync.WaitGroup
		if b.baseline != "" {
			group.Go(func() { before, baselineErr = baseline.searchRate(dir) })
		}
		now, err := b.searchRate(dir)
		group.Wait()
		if err != nil || baselineErr != nil {
			return errors.Join(err, baselineErr)
		}

		b.summarize("runs and simulated seconds per CPU second, "+name, "", "%.1f and %.1f",
			now.runs, now.simulated)
		if b.baseline != "" {
			b.summarize("the same relative to the baseline, "+name, "1.00 for runs",
				"%.2f and %.2f", now.runs/before.runs, now.simulated/before.simulated)
		}
	}
	return nil
}

// searchRate measures a search of the correct program in dir. To exclude the time spent loading the
// program, it subtracts the cost of a search with a single seed.
func (b *bench) searchRate(dir string) (rate, error) {
	var runs [3]*result // the first run only warms the caches
	for i, seeds := range []int{1, 1, 1 + b.speedSeeds} {
		r, err := b.lab(b.usualCaches(), dir, "--jobs", "1", "--seeds", strconv.Itoa(seeds))
		if err != nil {
			return rate{}, err
		}
		runs[i] = r
		if r.Verdict != nil {
			return rate{}, fmt.Errorf("%s accused the correct program in %s: %s", b.program, dir,
				r.finding())
		}
	}
	short, long := runs[1], runs[2]
	cpu := (long.cpu - short.cpu).Seconds()
	return rate{runs: float64(long.Runs-short.Runs) / cpu,
		simulated: (long.SimulatedSeconds - short.SimulatedSeconds) / cpu}, nil
}
