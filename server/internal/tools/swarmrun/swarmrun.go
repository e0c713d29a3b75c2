// Package swarmrun implements "raftarium swarm". It runs the seeds of package internal/runs/swarm
// on a pool of workers, and saves each failure as a minimized scenario.
package swarmrun

import (
	"cmp"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/runs/swarm"
	"github.com/raftarium/raftarium/raft/sim"
)

// Options selects the seeds and says how to run them.
type Options struct {
	From          uint64        // the first seed
	Seeds         uint64        // the number of seeds over all shards; 0 for no limit
	Duration      time.Duration // no seed starts after this time; 0 for no limit
	Shard, Shards uint64        // run the seeds From+Shard+k*Shards; Shard is less than Shards
	Jobs          int           // the number of workers, at least 1
	MaxShrinkRuns int           // runs to spend on minimizing a failure; 0 saves no scenario
	Dir           string        // the directory for scenarios, created when it is needed
}

// Totals summarizes the seeds that have run.
type Totals struct {
	Seeds    uint64         `json:"seeds"`
	Events   uint64         `json:"events"`
	Verdicts map[string]int `json:"verdicts"`
	Slow     uint64         `json:"slow"` // recovered, but later than they should
	Failed   int            `json:"failed"`
	Seconds  float64        `json:"seconds"` // wall-clock time
}

// Run runs the seeds of a shard, and calls report for each one that fails, one call at a time. A
// failed seed is not an error. After an error, including one from report, no more seeds start, and
// Run returns the first error with the totals so far.
func Run(o Options, report func(*Failure) error) (Totals, error) {
	p := pool{options: o, report: report, started: time.Now(), next: o.From + o.Shard,
		totals: Totals{Verdicts: map[string]int{}}}
	var workers sync.WaitGroup
	for range o.Jobs {
		workers.Go(p.work)
	}
	workers.Wait()
	p.totals.Seconds = time.Since(p.started).Seconds()
	return p.totals, p.err
}

// pool is the state that the workers share.
type pool struct {
	options Options
	started time.Time

	mu     sync.Mutex
	report func(*Failure) error
	next   uint64
	totals Totals
	err    error
}

// nextSeed returns the next seed, or false after the last seed, the time limit or an error.
func (p *pool) nextSeed() (seed uint64, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	o := p.options
	seed = p.next
	late := o.Duration > 0 && time.Since(p.started) >= o.Duration
	if p.err != nil || late || (o.Seeds > 0 && seed-o.From >= o.Seeds) {
		return 0, false
	}
	p.next += o.Shards
	return seed, true
}

func (p *pool) work() {
	for {
		seed, ok := p.nextSeed()
		if !ok {
			return
		}
		r, err := swarm.Run(seed, sim.SwarmSpan)
		var failure *Failure
		if err == nil && r.Verdict.Failed() {
			failure, err = p.options.failure(swarm.Config(seed, sim.SwarmSpan), &r)
		}
		p.record(&r, failure, err)
	}
}

// record adds a result to the totals. The failure is nil if the seed passed.
func (p *pool) record(r *swarm.Result, failure *Failure, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err != nil {
		p.err = cmp.Or(p.err, err)
		return
	}
	p.totals.Seeds++
	p.totals.Events += r.Events
	p.totals.Verdicts[r.Verdict.String()]++
	if r.Slow {
		p.totals.Slow++
	}
	if failure == nil {
		return
	}
	p.totals.Failed++
	p.err = cmp.Or(p.err, p.report(failure))
}
