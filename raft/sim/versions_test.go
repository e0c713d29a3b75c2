package sim

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The swarm relies on mixed runs to reach these situations, in which the checks of versions.go
// would find a broken rule.
func TestMixedVersionsReachOldAndAbsentMembers(t *testing.T) {
	missing := map[string]bool{"refused": true, "old": true, "absent": true}
	for seed := uint64(1); len(missing) > 0; seed++ {
		if seed > 40 {
			t.Fatalf("no seed reaches %v", missing)
		}
		cfg := DefaultConfig()
		cfg.Seed, cfg.Nodes, cfg.SnapshotEvery = seed, 3, 5
		cfg.KeyTTL, cfg.MixedVersions = 100*raft.Millisecond, true
		cfg.Nemesis = Nemesis{Every: 300 * raft.Millisecond, Until: 20 * raft.Second, Crash: 1,
			Restart: 4, Change: 3}
		c := start(t, cfg)
		for _, ev := range runTo(t, c, 8*raft.Second) {
			switch b := ev.Body.(type) {
			case trace.Violation:
				t.Fatalf("seed %d: %s", seed, b.Text)
			case trace.Answered:
				if refusedForVersion(&b) {
					delete(missing, "refused")
				}
			}
		}
		conf := c.Settled()
		for _, id := range conf.Members() {
			switch s := c.server(id); {
			case c.audit.firstTTL == 0:
			case s.gone != "":
				delete(missing, "absent")
			case s.version.old && s.host != nil:
				delete(missing, "old")
			}
		}
	}
}

func TestAReplayUpgradesItsOldServers(t *testing.T) {
	testenv.Slow(t)
	const end = SwarmSpan + 2*raft.Second
	for _, seed := range []uint64{82, 227} { // these commit nothing before the upgrade
		c := start(t, SwarmWithin(8, seed, SwarmSpan))
		c.KeepActions()
		want := told(runTo(t, c, end))
		cfg := c.Config()
		if settings, err := cfg.AppendSettings(nil); err != nil || len(settings) > 0 {
			t.Errorf("seed %d: the swarm's link has the settings %v, %v", seed, settings, err)
		}
		cfg.Nemesis, cfg.Scenario = Nemesis{}, ""
		if !slices.Equal(told(again(t, cfg, c.Actions(), end)), want) {
			t.Errorf("seed %d: the replay differs", seed)
		}
		cfg.UpgradeAt = 0
		if slices.Equal(told(again(t, cfg, c.Actions(), end)), want) {
			t.Errorf("seed %d: the run does not depend on the upgrade", seed)
		}
	}
}

func TestTheUpgradeHappensWithHealAllOrAfterItsTime(t *testing.T) {
	cfg := DefaultConfig()
	cfg.KeyTTL, cfg.MixedVersions, cfg.UpgradeAt = raft.Second, true, raft.Second
	waits := start(t, cfg)
	runTo(t, waits, cfg.UpgradeAt)
	waits.server(1).version.old = true
	heals := waits.Clone()
	if !waits.isOld(waits.server(1)) {
		t.Error("S1 was upgraded too early")
	}
	heals.inflict(trace.Command{Kind: trace.CommandHealAll})
	runTo(t, waits, cfg.UpgradeAt+1)
	if a, b := heals.isOld(heals.server(1)), waits.isOld(waits.server(1)); a || b {
		t.Errorf("S1 is old after healing: %v; after waiting: %v", a, b)
	}
}
