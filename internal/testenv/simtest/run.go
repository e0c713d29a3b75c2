package simtest

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/swarm"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Plan holds the parameters of a run.
type Plan struct {
	Seed  uint64
	Nodes int         // initial number of servers; 0 lets the seed choose
	Span  raft.Time   // duration of the phase with fault injection
	Rules *raft.Rules // nil means raft.Standard()
	// The Unsynced option makes all disks ignore fsync, which simulates a store that never calls
	// it.
	Unsynced bool
	// The Blind field names a property that is not checked, so that a test can observe the later
	// consequences of violating that property.
	Blind string
}

// Run runs one seed of the randomized simulation (package swarm) on file stores. Faults are
// injected for p.Span, followed by a fault-free phase in which the cluster must recover. The error
// describes the first violation.
func Run(p Plan) (Result, error) {
	cfg := swarm.Config(p.Seed, p.Span)
	cfg.Store = "file"
	cfg.Nemesis.Damage, cfg.Nemesis.Disk = 2*cfg.Nemesis.Damage+2, cfg.Nemesis.Disk+2
	cfg.Nemesis.Restart += 10 // a process supervisor restarts crashed servers
	cfg.Raft.Rules = p.Rules
	if p.Nodes > 0 {
		cfg.Nodes, cfg.Raft.Preferred = p.Nodes, nil
	}
	r := run{Plan: p}
	cfg.Storage = func(id raft.NodeID) sim.Storage { return newDisk(id, &r) }
	res, err := swarm.RunWith(cfg, swarm.Options{Blind: p.Blind, Observe: r.count})
	r.result[events] = int(res.Events)
	switch {
	case err != nil:
	case res.Verdict.Failed():
		err = fmt.Errorf("%v: %s at %d ms: %s", res.Verdict, res.Check, res.At/raft.Millisecond,
			res.Text)
	default:
		err = r.err
	}
	if res.Verdict == swarm.Lost {
		r.result[stuck]++
	}
	return r.result, err
}

// run is the state that all disks of a simulated cluster share.
type run struct {
	Plan
	result Result
	err    error // the first store error that no injected fault explains
}

// count updates the statistics in r.result with an event.
func (r *run) count(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Decided:
		if b.Note.Kind == raft.NoteBecameLeader {
			r.result[elections]++
		}
	case trace.Returned:
		if b.Outcome == raft.OutcomeOK {
			r.result[acknowledged]++
		}
	case trace.Crashed:
		if b.Why == downcause.Wiped {
			r.result[replaced]++
		} else {
			r.result[kills]++
		}
	}
}

// Result holds the statistics of one or more runs.
type Result [counts]int

const (
	events = iota
	elections
	acknowledged
	cuts
	kills
	diskErrors
	noSyncDisks
	flips
	clean
	repaired
	doubtful
	lost
	refused
	replaced
	stuck
	filled
	counts
)

var countNames = [counts]string{"events", "elections", "requests served",
	"power cuts within a call", "ends of a server", "disk errors", "lying disks", "flipped bits",
	"stores found clean", "repaired", "doubtful", "of all these had lost what was saved", "refused",
	"servers replaced", "clusters that can elect no leader any more",
	"messages with bodies from the disk"}

// Add adds the counts of another run.
func (r *Result) Add(o Result) {
	for i := range o {
		r[i] += o[i]
	}
}

// String lists the counts in one line.
func (r Result) String() string {
	parts := make([]string, counts)
	for i, name := range countNames {
		parts[i] = fmt.Sprintf("%d %s", r[i], name)
	}
	return strings.Join(parts, ", ")
}
