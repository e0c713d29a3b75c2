package lab

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestAStoryTellsOnlyTheFaultsThatMatter(t *testing.T) {
	const ms = raft.Millisecond
	var run Run
	run.Config.Nodes = 5
	do := func(at raft.Time, c trace.Command) {
		run.Actions = append(run.Actions, sim.Action{At: at * ms, Command: c})
	}
	split := trace.Command{Kind: trace.CommandPartition, Groups: [][]raft.NodeID{{5, 4}, {1, 2, 3}}}
	heal := trace.Command{Kind: trace.CommandHealAll}
	do(100, split)
	do(100, trace.Command{Kind: trace.CommandCut, From: 4, To: 5}) // loses nothing
	do(120, split)
	do(200, heal)
	do(210, heal)
	do(220, trace.Command{Kind: trace.CommandCut, From: 1, To: 2}) // between other servers
	do(230, split)
	do(250, heal)
	do(400, trace.Command{Kind: trace.CommandKill, Node: 4})
	do(400, trace.Command{Kind: trace.CommandRestart, Node: 4})
	do(600, split) // after the wrong decision
	f := &judge.Finding{Server: 4, At: 500 * ms,
		Story: []verdict.Step{{At: 300_000, Server: 4, Text: "First."},
			{At: 500_000, Server: 4, Text: "Wrong.", Wrong: true}, {At: 700_000, Text: "Last."}},
		Lost: []judge.LostMessage{{At: 150 * ms, From: 4, To: 1}, {At: 225 * ms, From: 1, To: 2},
			{At: 240 * ms, From: 1, To: 4}, {At: 650 * ms, From: 4, To: 1}}}
	const rest = "300 First.\n400 S4 crashes and restarts.\n500 Wrong.\n700 Last.\n"
	for check, want := range map[string]string{"votesKept": rest,
		"commitRule": "100 S4 and S5 are cut off from the others until 0.200 s. From 0.230 s, S4 and " +
			"S5 are cut off from the others again until 0.250 s.\n" + rest} {
		f.Rule = &judge.Rule{Kind: verdict.Safety, Check: check}
		var got strings.Builder
		for _, s := range withFaults(f, &run) {
			fmt.Fprintln(&got, s.At/1000, s.Text)
		}
		if got.String() != want {
			t.Errorf("%s: got\n%swant\n%s", check, &got, want)
		}
	}
}
