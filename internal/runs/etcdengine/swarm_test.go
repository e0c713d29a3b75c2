package etcdengine

import (
	"flag"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/swarm"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed")
	seeds     = flag.Uint64("seeds", 0, "how many seeds; 0 for a few")
)

// withFault returns an engine constructor that injects the fault f.
func withFault(f fault) func(raft.Config, raft.Image) (host.Engine, error) {
	return func(cfg raft.Config, im raft.Image) (host.Engine, error) {
		return newCore(cfg, im, f)
	}
}

// swarmOf returns the random simulation settings for a seed, without the features that etcd's
// library lacks: clock-based leases, preferred leaders, entry bodies stored only on disk, and
// recovery from data loss. It uses version 4 of the settings generator (see sim.NewestReach),
// because version 5 adds disks and links that need adaptive timeouts.
func swarmOf(seed uint64, f fault) sim.Config {
	cfg := sim.SwarmWithin(4, seed, 10*raft.Second)
	cfg.Engine = withFault(f)
	cfg.Raft.LeaseReads, cfg.Raft.Preferred, cfg.Raft.KeepBytes = false, nil, 0
	cfg.Nemesis.Damage, cfg.Nemesis.Exchange, cfg.Unsure = 0, 0, false
	return cfg
}

// seedResult is the result of simulating one seed.
type seedResult struct {
	swarm.Result
	changed bool // whether any node used a configuration other than the initial one
}

// runSeed simulates one seed, and also checks the clients' history for linearizability.
func runSeed(t *testing.T, seed uint64, f fault, blind string) seedResult {
	t.Helper()
	clients, l, place := livelinear.NewJudge(false), seedResult{}, int64(0)
	var err error
	l.Result, err = swarm.RunWith(swarmOf(seed, f), swarm.Options{Blind: blind,
		Observe: func(ev *trace.Event) {
			place++
			clients.Observe(place, ev)
			d, ok := ev.Body.(trace.Decided)
			l.changed = l.changed || ok && d.Note.Kind == raft.NoteConfigured
		}})
	if err != nil {
		t.Fatal(err)
	}
	if r := clients.Rule(); r.Verdict == livelinear.Broken && l.Verdict != swarm.Unsafe {
		l.Verdict, l.Check, l.Text = swarm.Unsafe, "linearizable", r.Text
	}
	return l
}

// TestSwarm runs etcd clusters under random faults. No safety check may fail. Afterwards each
// cluster must become available again, unless its membership was changed: a lagging member then
// uses an outdated configuration, and etcd may be unable to elect a leader (etcd-io/etcd issue
// 12359).
func TestSwarm(t *testing.T) {
	count, stuck := testenv.Size[uint64](300, 30), uint64(0)
	if *seeds > 0 {
		count = *seeds
	}
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		r := runSeed(t, seed, noFault, "")
		if r.changed && r.Verdict == swarm.NotAlive {
			stuck++
			t.Logf("seed %d: %s: %s", seed, r.Check, r.Text)
		} else if r.Verdict.Failed() {
			t.Errorf("seed %d, %d us: %v: %s: %s\nrepeat: go test -run TestSwarm -seed %d -seeds 1",
				seed, r.At, r.Verdict, r.Check, r.Text, seed)
		}
	}
	if stuck > 1+count/200 {
		t.Errorf("%d of %d clusters served no more after a change of their members", stuck, count)
	}
}

// TestFaultsAreFound verifies that the safety checks work with etcd's library: they must detect
// each injected fault.
func TestFaultsAreFound(t *testing.T) {
	testenv.Slow(t)
	for _, c := range []struct {
		name  string
		fault fault
		blind string
	}{
		{"a vote leaves before it is saved", earlyVotes, ""},
		{"an acknowledgement leaves before its entries are saved", earlyAcks, ""},
		{"a vote is not saved", forgetsVotes, ""},
		{"the commit index is not saved", forgetsCommits, ""},
		{"entries that a leader replaces stay on the disk", keepsTails, ""},
		{"a leader answers reads without asking anybody", localReads, ""},
		{"the same, by what the clients were told", localReads, "readsProven"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for seed := uint64(1); seed <= 400; seed++ {
				if seed > 20 {
					testenv.SkipIfShort(t) // only a late seed shows this fault
				}
				if r := runSeed(t, seed, c.fault, c.blind); r.Verdict == swarm.Unsafe {
					t.Logf("seed %d: %s: %s", seed, r.Check, r.Text)
					return
				}
			}
			t.Error("no seed has shown it")
		})
	}
}

// TestSameSeedSameRun checks that a simulation with etcd's library is deterministic.
func TestSameSeedSameRun(t *testing.T) {
	testenv.Slow(t)
	for seed := uint64(1); seed <= 10; seed++ {
		a, b := runSeed(t, seed, noFault, ""), runSeed(t, seed, noFault, "")
		if a != b {
			t.Errorf("seed %d: first %+v\nthen %+v", seed, a, b)
		}
	}
}
