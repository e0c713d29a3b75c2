package sim

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/trace"
)

// notDrawn lists the settings that the randomized tests do not vary, with the reason for each.
var notDrawn = map[string]string{
	"raft.Config.SelfCheck": "every run has it: package swarm sets it",
	"raft.Config.Group":     "the cluster sets it: every message of a run is of one group",
	"raft.Config.ID":        "the cluster sets it: each server has its own",
	"raft.Config.Boot":      "the cluster counts it",
	"raft.Config.Members":   "the cluster sets it: Nodes is drawn",
	"raft.Config.Seed":      "the cluster sets it to the run's",
	"raft.Config.Patch":     "a function cannot be said in a link; package server tests ledgers with it",
	"raft.Config.Space":     "simulated disks have no size; package serversearch tests it",
	"raft.Config.Frees":     "a function cannot be said in a link; package server tests full disks with it",
	"raft.Config.RestBeat":  "no server sets it; it stays for older programs and links",
	"raft.Config.Rules":     "the swarm tests the standard rules; package mutant has others",

	"raft.Config.StrictRollback": "always on, as in a server; it is off only in links of earlier releases",
	"raft.Config.fixesAreSet":    "it is no setting: it records that the fixes have their defaults",

	"host.Options.Engine":       "as sim.Config.Engine",
	"host.Options.Checksums":    "it only adds events; package server tests it with real servers",
	"host.Options.LongestLog":   "it concerns machines of more than 1 MiB, which no simulation has",
	"host.Options.FirstAnswers": "it is on with MaxSessions, KeyTTL and WatchHistory",
	"host.Options.Restart":      "the cluster sets it: all servers start, and most are restarted",
	"host.Options.Cluster":      "it only appears in positions, which no built-in machine receives",
	"host.Options.Resume":       "no built-in machine keeps its state; package serversearch has one that does",

	"sim.Config.Scenario":   "it is the swarm's own",
	"sim.Config.Readers":    "clients read and write by turns; package mutant has some that only read",
	"sim.Config.Rest":       "clients rest when the accidents are over",
	"sim.Config.UpgradeAt":  "the cluster sets it when the faults end",
	"sim.Config.Reach":      "it says what is drawn",
	"sim.Config.Storage":    "a function cannot be said in a link; package internal/testenv/simtest has real stores",
	"sim.Config.Engine":     "a function cannot be said in a link; internal/runs/etcdengine has another core",
	"sim.Config.OneTry":     "it is for programs in the lab, which have no sessions",
	"sim.Config.SkipNoop":   "no server has it; TestSkipNoopRaisesNoAlarm in package swarm sets it",
	"sim.Config.SkipHints":  "no server has it; TestSkipHintsIsSafeAndLive in package swarm sets it",
	"sim.Config.EngineName": "as sim.Config.Engine",
	"sim.Config.Custom":     "is set by package machinetest",
	"sim.Config.Flaw":       "the swarm tests stores without a flaw; package mutant has others",

	"sim.Nemesis.Until": "it is given: how long the accidents last",

	"trace.Link.Loss":      "of all links at the start; accidents change it for single ones",
	"trace.Link.Duplicate": "as Loss", "trace.Link.Cut": "as Loss", "trace.Link.Clog": "as Loss",
}

// values collects the distinct values seen for each struct field.
type values map[string]map[string]bool

func (v values) take(of any) {
	s := reflect.ValueOf(of)
	for i := range s.NumField() {
		name := s.Type().String() + "." + s.Type().Field(i).Name
		if v[name] == nil {
			v[name] = map[string]bool{}
		}
		if f := s.Field(i); f.Kind() != reflect.Struct && f.Kind() != reflect.Func {
			v[name][fmt.Sprint(f)] = true
		} else if f.Kind() == reflect.Struct {
			// Mark a nested struct as varied, because its fields are checked separately.
			v[name]["a"], v[name]["b"] = true, true
		}
	}
}

// The randomized tests (the swarm) must vary every setting of the core, the host and the simulator.
// If you add a field, randomize it in drawer.further or list it in notDrawn.
func TestEverySettingIsDrawn(t *testing.T) {
	seen := values{}
	for seed := range uint64(400) {
		cfg := Swarm(seed, SwarmSpan)
		seen.take(cfg)
		seen.take(cfg.Raft)
		seen.take(cfg.Link)
		seen.take(cfg.Nemesis)
	}
	options := reflect.TypeFor[host.Options]()
	// The host's options are copied from the Config fields of the same name.
	for field := range options.Fields() {
		name := field.Name
		seen["host.Options."+name] = seen["sim.Config."+name]
	}
	seen["host.Options.CheckLevels"] = seen["sim.Config.MixedVersions"]
	for name, all := range seen {
		if why := notDrawn[name]; len(all) < 2 && why == "" {
			t.Errorf("the swarm never varies %s: randomize it in raft/sim/swarm.go, under a new "+
				"NewestReach, or list it in notDrawn", name)
		} else if len(all) >= 2 && why != "" {
			t.Errorf("%s is drawn, and excused: %s", name, why)
		}
	}
	for name := range notDrawn {
		if _, ok := seen[name]; !ok {
			t.Errorf("%s is excused, and there is no such field", name)
		}
	}
}

// The randomized tests must inject every kind of disk, link and clock fault, and must pass every
// kind of input to the core.
func TestEveryFaultIsInjected(t *testing.T) {
	testenv.Slow(t)
	seen := values{}
	seen.take(trace.Disk{})
	seen.take(trace.Link{})
	seen.take(trace.NodeClock{})
	damages, unsent, told := map[trace.Damage]bool{}, false, false
	for seed := uint64(1); seed <= 150; seed++ {
		for _, ev := range runTo(t, start(t, Swarm(seed, 10*raft.Second)), 10*raft.Second) {
			switch b := ev.Body.(type) {
			case trace.DiskSet:
				seen.take(b.Disk)
				damages[b.Disk.Damage] = true
				told = told || ev.ID.Node == b.Node
			case trace.LinkSet:
				seen.take(b.Link)
			case trace.ClockSet:
				seen.take(b.Clock)
			case trace.Dropped:
				unsent = unsent || b.Why == trace.DropClosed
			}
		}
	}
	for name, all := range seen {
		if len(all) < 2 {
			t.Errorf("%s is always the same", name)
		}
	}
	for d := trace.DamageNone; d.String() != "unknown"; d++ {
		if !damages[d] {
			t.Errorf("no disk was damaged so: %v", d)
		}
	}
	if !unsent || !told {
		t.Errorf("a message could not leave: %v; a node heard that its disk is full: %v", unsent, told)
	}
}
