package scenario

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// With this seed, nothing is committed until the old servers are upgraded.
func TestAnExportedSwarmRunUpgradesItsServers(t *testing.T) {
	k, _, err := Record(sim.SwarmWithin(8, 82, sim.SwarmSpan), sim.SwarmSpan+raft.Second, never)
	if err != nil {
		t.Fatal(err)
	}
	s, err := Parse("exported", k.Text("Seed 82", "")+"run 5s\nexpect commit >= 1\n")
	if err != nil {
		t.Fatal(err)
	}
	r, err := s.Run()
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Err(); err != nil {
		t.Error(err)
	}
	s.Config.UpgradeAt = 0
	if r, err = s.Run(); err != nil {
		t.Fatal(err)
	}
	if r.Err() == nil {
		t.Error("the run also commits without the upgrade; choose a seed that needs it")
	}
}

func TestShrinkKeepsTheUpgradeWithTheEndOfTheFaults(t *testing.T) {
	const faultsEnd = 5*raft.Second + 123
	for _, needsOldServers := range []bool{true, false} {
		k := Case{Config: defaults(), End: trace.Position{At: 2 * faultsEnd},
			Actions: []sim.Action{{At: faultsEnd,
				Command: trace.Command{Kind: trace.CommandHealAll}}}}
		k.Config.MixedVersions, k.Config.UpgradeAt = true, faultsEnd
		small, _ := Shrinker{Fails: func(k *Case) (raft.Time, bool) {
			return k.End.At, len(k.Actions) == 1 && k.Actions[0].At > raft.Second &&
				(k.Config.MixedVersions || !needsOldServers)
		}}.Shrink(k, 1000)
		healed, want := small.Actions[0].At, raft.Time(0)
		if needsOldServers {
			want = healed
		}
		if got := small.Config.UpgradeAt; got != want || healed >= faultsEnd {
			t.Errorf("the faults end at %d, and the upgrade is at %d; want %d", healed, got, want)
		}
	}
}
