package lab

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
	"github.com/raftarium/raftarium/raft/trace"
)

// Outcome is the result of one seed.
type Outcome struct {
	Seed     uint64
	Run      Run
	Traps    []string
	Finding  *judge.Finding // nil if no rule was violated
	Messages int
	Hash     uint64 // hash of the run's events
	pauses   []*engine.ThreadPause
	// Inconclusive is set if the run was ended without a finding because it exceeded its budget.
	Inconclusive bool
	cost         int // see cluster.cost
	spent        int // the part of the shrinking budget that earlier replays have used
	activity     Activity

	warnings []string // the warnings of the MIT lab's harness

	// A run in real time cannot be replayed, so its events and printed lines are retained.
	events []trace.Event
	header trace.Header
	prints []verdict.Print

	// The result of Lab.Unreplayable has neither commands nor events.
	external *External
}

// faults returns the number of faults in the run.
func (o *Outcome) faults() int {
	if o.external != nil {
		return o.external.Faults
	}
	return len(faultsOf(&o.Run))
}

// usableTraps returns the fault scripts (traps) of the search.
func (l *Lab) usableTraps() []trap {
	if l.exercise != nil {
		return l.usable(traps, exerciseTraps, laterTraps)
	}
	return l.usable(traps, laterTraps)
}

// usable returns those fault scripts of the lists whose required features the program implements.
func (l *Lab) usable(lists ...[]trap) []trap {
	has := atStart | slowFailures
	for need, ok := range map[needs]bool{needsLog: l.Replicates, needsDisk: l.Persists,
		needsSnapshots: l.Snapshots, needsReads: l.hasReads(), needsForwarding: !l.isCourse(),
		needsPauses: len(l.points) > 0} {
		if ok {
			has |= need
		}
	}
	return slices.DeleteFunc(slices.Concat(lists...), func(t trap) bool {
		return t.needs&^has != 0 || (l.nodes != 0 && t.nodes > max(l.nodes, 3))
	})
}

// plan chooses the configuration and the fault scripts for a seed. The first seeds run one script
// each, so that common bugs are found early and in short runs. Later seeds combine up to three
// scripts.
func (l *Lab) plan(seed uint64) (Run, []trap) {
	usable, r := l.usableTraps(), rng.New(seed).Split("plan", 0)
	if l.exercise != nil && seed <= linkedSeeds {
		// A link to a failing run of an exercise contains the run's seed, so the seeds up to
		// linkedSeeds must keep their fault scripts. Leave out laterTraps here, because a longer
		// list would change which scripts these seeds choose.
		usable = l.usable(traps, exerciseTraps)
	}

	count := uint64(len(usable))
	// Subtract 2 so that seed 2 chooses usable[0]. Seed 2 is the first seed that needs a plan,
	// because seed 1 (trialSeed) repeats the trial run.
	chosen, nodes := []trap{usable[(seed+count-2)%count]}, 3
	if later := l.usable(laterTraps); l.exercise != nil && seed > linkedSeeds &&
		seed <= ExerciseRuns && len(later) > 0 {
		chosen[0] = later[seed%uint64(len(later))]
	} else if seed > 2*count {
		for range r.Below(3) {
			chosen = append(chosen, usable[r.Below(int64(count))])
		}
		nodes += 2 * int(r.Below(4)/3)
	}

	snapshots := seed > count && r.Below(2) == 0
	for _, t := range chosen {
		nodes, snapshots = max(nodes, t.nodes), snapshots || t.needs&needsSnapshots != 0
	}

	run := l.newRun(seed, cmp.Or(l.nodes, nodes))
	run.slowFailures = slices.ContainsFunc(chosen, func(t trap) bool {
		return t.needs&slowFailures != 0
	})
	if snapshots && l.Snapshots {
		run.snapshotEvery = int(r.Between(3, 10))
	}
	return run, chosen
}

// Try runs the simulation of one seed. If ctx is cancelled first, the outcome is incomplete, and
// must be ignored unless it has a finding.
func (l *Lab) Try(ctx context.Context, seed uint64) (*Outcome, error) {
	if l.TryReserved != nil {
		if o, err := l.TryReserved(ctx, seed); o != nil || err != nil {
			return o, err
		}
	}
	switch {
	case l.hasScripts():
		return l.tryScript(ctx, seed)
	case seed == trialSeed:
		return l.try(ctx, seed, l.newTrialRun(cmp.Or(l.nodes, 3)), nil)
	}
	run, chosen := l.plan(seed)
	return l.try(ctx, seed, run, chosen)
}

// try plays the chosen fault scripts in a run, or the trial run's script if there are none.
func (l *Lab) try(ctx context.Context, seed uint64, run Run, chosen []trap) (*Outcome, error) {
	o, cfg := &Outcome{Seed: seed}, engine.Config{}
	if l.isRealTime() {
		cfg.Print = func(p verdict.Print) { o.prints = keepRecent(o.prints, p) }
	}

	c, err := l.start(ctx, &run, cfg)
	if err != nil {
		return nil, err
	}
	defer c.session.Close()
	l.retainEvents(c, o)

	d := l.newDriver(ctx, c, &run)
	if len(chosen) == 0 {
		o.Traps = []string{trialName}
		(&trial{driver: d}).play()
	}
	for i, t := range chosen {
		o.Traps = append(o.Traps, t.name)
		if i > 0 {
			d.endFaults()
		}
		if t.needs&atStart != 0 {
			t.play(d, 0)
		} else if leader := d.awaitLeader(0); leader != 0 || !d.seesElections() {
			d.wait(roundTrip)
			t.play(d, max(leader, 1))
		}
	}

	d.awaitRecovery()
	d.finish()
	o.activity = c.activity()

	if f := c.finding(); ctx.Err() != nil && (f == nil || f.Rule.Kind == verdict.Liveness) {
		return o, nil
	}
	if c.finding() == nil && c.session.Judge.HasPostponed() {
		// The entry was not lost, so repeat the run and stop at the commit.
		again := l.newRun(run.Config.Seed, run.Config.Nodes)
		again.snapshotEvery = run.snapshotEvery
		return l.try(ctx, seed, again, chosen)
	}

	o.Run, o.Finding, o.Messages = run, c.finding(), c.session.Messages
	o.Inconclusive, o.cost = o.Finding == nil && c.session.OverBudget(), c.cost()
	_, o.Hash = c.Run()
	o.warnings = warnings(&c.session.Observed)
	err = l.checkSupported(c)
	l.awaitPrints(c)
	return o, err
}

// Totals holds statistics about the completed runs of a search.
type Totals struct {
	Runs         int
	Inconclusive int // how many of the runs exceeded their budget without a finding
	Simulated    raft.Time
	Messages     int
	Traps        map[string]int // number of runs of each fault script, by name
	Hash         uint64         // the sum of the runs' hashes

	// Interrupted is the number of runs that were in progress when the search was cancelled. They
	// have no result, and the fields above do not include them.
	Interrupted int
	// Unfinished describes the longest of the interrupted and inconclusive runs.
	Unfinished Activity
}

// Search configures Lab.Search.
type Search struct {
	// Next returns the next seed, or false if there is none. It is not called concurrently.
	Next func() (uint64, bool)
	Jobs int
	// Progress, if set, is called after each run. It is not called concurrently.
	Progress func(*Totals)
}

// Search runs seeds until a run violates a rule, the seeds are exhausted, or ctx is cancelled. If
// several seeds fail it returns the earliest, so the result does not depend on the number of jobs.
// If none fails but a run of New did, it returns that run.
func (l *Lab) Search(ctx context.Context, s Search) (failed *Outcome, totals Totals, err error) {
	var mu sync.Mutex
	var taken, failedAt int
	totals.Traps = map[string]int{}

	take := func() (seed uint64, order int, ok bool) {
		mu.Lock()
		defer mu.Unlock()
		if failed != nil || err != nil || ctx.Err() != nil {
			return 0, 0, false
		}
		taken++
		seed, ok = s.Next()
		return seed, taken, ok
	}

	var jobs sync.WaitGroup
	for range max(s.Jobs, 1) {
		jobs.Go(func() {
			for seed, order, ok := take(); ok; seed, order, ok = take() {
				o, tryErr := l.Try(ctx, seed)
				mu.Lock()
				switch {
				case tryErr != nil:
					err = tryErr
				case o.Finding != nil && (failed == nil || order < failedAt):
					failed, failedAt = o, order
					fallthrough
				case ctx.Err() == nil:
					totals.add(o)
					if s.Progress != nil {
						s.Progress(&totals)
					}
				default:
					totals.Interrupted++
					totals.addUnfinished(o)
				}
				mu.Unlock()
			}
		})
	}
	jobs.Wait()

	if failed == nil && err == nil {
		return l.witness.outcome, totals, l.witness.err
	}
	return failed, totals, err
}

func (t *Totals) addUnfinished(o *Outcome) {
	if o.activity.Steps > t.Unfinished.Steps {
		t.Unfinished = o.activity
	}
}

func (t *Totals) add(o *Outcome) {
	t.Runs++
	if o.Inconclusive {
		t.Inconclusive++
		t.addUnfinished(o)
	}
	t.Hash += o.Hash
	t.Simulated += o.Run.End.At
	t.Messages += o.Messages
	for _, name := range slices.Compact(slices.Sorted(slices.Values(o.Traps))) {
		t.Traps[name]++
	}
}
