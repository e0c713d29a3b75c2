package etcd

import (
	"flag"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check/told"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/sim/swarm"
	"github.com/raftarium/raftarium/raft/trace"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed")
	seeds     = flag.Uint64("seeds", 0, "how many seeds; 0 for a few")
)

// with returns a constructor of the cores of one cluster, which have a fault.
func with(f fault) func(raft.Config, raft.Image) (host.Engine, error) {
	return func(cfg raft.Config, im raft.Image) (host.Engine, error) {
		return newCore(cfg, im, f)
	}
}

// swarmOf returns what a seed of the swarm draws, without what etcd's core does not have: leases by
// our clocks, preferred leaders, bodies that are on the disk alone, and servers that go on after
// their disk has lost something. Reach 5 would add disks and links that need adaptive timeouts.
func swarmOf(seed uint64, f fault) sim.Config {
	cfg := sim.SwarmWithin(4, seed, 10*raft.Second)
	cfg.Engine = with(f)
	cfg.Raft.LeaseReads, cfg.Raft.Preferred, cfg.Raft.KeepBytes = false, nil, 0
	cfg.Nemesis.Damage, cfg.Nemesis.Exchange, cfg.Unsure = 0, 0, false
	return cfg
}

// lived is what came of a seed.
type lived struct {
	swarm.Result
	changed bool // somebody went by other members than at the beginning
}

// live lets a seed live, and judges the answers of its clients as well.
func live(t *testing.T, seed uint64, f fault, blind string) lived {
	t.Helper()
	clients, l, place := told.NewJudge(false), lived{}, int64(0)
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
	if r := clients.Rule(); r.Verdict == told.Broken && l.Verdict != swarm.Unsafe {
		l.Verdict, l.Check, l.Text = swarm.Unsafe, "linearizable", r.Text
	}
	return l
}

// TestSwarm lets clusters of etcd's core live through the accidents of the swarm. No check may find
// anything. Afterwards they must serve again, but for those whose members were changed: there a
// server that is behind goes by the members that it knows, and etcd may elect no leader any more
// (etcd-io/etcd issue 12359).
func TestSwarm(t *testing.T) {
	count, stuck := uint64(300), uint64(0)
	if *seeds > 0 {
		count = *seeds
	}
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		r := live(t, seed, noFault, "")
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

// TestFaultsAreFound shows that the checks judge etcd's core as well: they find a host that does
// not do what etcd relies on.
func TestFaultsAreFound(t *testing.T) {
	for _, c := range []struct {
		name  string
		fault fault
		blind string
	}{
		{"a vote leaves before it is saved", hastyVotes, ""},
		{"an acknowledgement leaves before its entries are saved", hastyAcks, ""},
		{"a vote is not saved", forgetsVotes, ""},
		{"the commit index is not saved", forgetsCommits, ""},
		{"entries that a leader replaces stay on the disk", keepsTails, ""},
		{"a leader answers reads without asking anybody", readsAlone, ""},
		{"the same, by what the clients were told", readsAlone, "readsProven"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for seed := uint64(1); seed <= 400; seed++ {
				if r := live(t, seed, c.fault, c.blind); r.Verdict == swarm.Unsafe {
					t.Logf("seed %d: %s: %s", seed, r.Check, r.Text)
					return
				}
			}
			t.Error("no seed has shown it")
		})
	}
}

// TestSameSeedSameRun holds that nothing but the seed decides what etcd's core does here.
func TestSameSeedSameRun(t *testing.T) {
	for seed := uint64(1); seed <= 10; seed++ {
		a, b := live(t, seed, noFault, ""), live(t, seed, noFault, "")
		if a != b {
			t.Errorf("seed %d: first %+v\nthen %+v", seed, a, b)
		}
	}
}
