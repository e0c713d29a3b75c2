package downcause_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// causeAfter starts a simulation and runs the commands on S1, one per simulated second. It returns
// the resulting trace.NodeState.Down of S1.
func causeAfter(t *testing.T, commands []trace.Command) string {
	t.Helper()
	cluster, err := sim.New(sim.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}

	var state trace.State
	var bodies trace.Bodies
	runForASecond := func() {
		for end := cluster.Now() + raft.Second; cluster.Now() < end; {
			events, _, err := cluster.Next(end, nil)
			if err != nil {
				t.Fatal(err)
			}
			for i := range events {
				world.Apply(&state, &bodies, &events[i])
			}
		}
	}

	runForASecond()
	for _, command := range commands {
		command.Node = 1
		if err := cluster.Do(command); err != nil {
			t.Fatal(err)
		}
		runForASecond()
	}
	return state.Node(1).Down
}

func TestTheSimulatorReportsTheNamedCauses(t *testing.T) {
	kill := trace.Command{Kind: trace.CommandKill}
	restart := trace.Command{Kind: trace.CommandRestart}
	write := trace.Command{Kind: trace.CommandPropose, Key: "x", Value: "1"}
	disk := func(d trace.Disk) trace.Command {
		return trace.Command{Kind: trace.CommandDisk, Disk: d}
	}

	for want, commands := range map[string][]trace.Command{
		downcause.Killed:       {kill},
		downcause.Stopped:      {{Kind: trace.CommandStop}},
		downcause.Wiped:        {{Kind: trace.CommandWipe}},
		downcause.DiskError:    {disk(trace.Disk{Failing: true}), write},
		downcause.DiskFull:     {disk(trace.Disk{Full: true}), write},
		downcause.DamagedLog:   {disk(trace.Disk{Damage: trace.DamageLog}), kill, restart},
		downcause.ReadOnlyDisk: {disk(trace.Disk{Damage: trace.DamageReadOnly}), kill, restart},
		downcause.ForeignDisk:  {disk(trace.Disk{Damage: trace.DamageForeign}), kill, restart},
	} {
		if got := causeAfter(t, commands); got != want {
			t.Errorf("S1 is down because of %q, want %q", got, want)
		}
	}
}
