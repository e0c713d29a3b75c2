package branch_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/trace"
)

// S2 misses the removal of S3, and later asks S3 for its vote.
func TestARemovedServerStopsCampaigningInANewSimulation(t *testing.T) {
	for _, preVote := range []string{"on", "off"} {
		c, _, err := branch.Cluster("sim:?nodes=5&seed=7&clients=0&preVote="+preVote, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, step := range []struct {
			at  raft.Time
			cmd trace.Command
		}{
			{20, trace.Command{Kind: trace.CommandCampaign, Node: 1}},
			{1500, trace.Command{Kind: trace.CommandKill, Node: 2}},
			{1500, trace.Command{Kind: trace.CommandChange, Change: raft.Change{Remove: []raft.NodeID{3}}}},
			{1800, trace.Command{Kind: trace.CommandPropose, Key: "x", Value: "1"}},
			{2000, trace.Command{Kind: trace.CommandKill, Node: 1}},
			{2000, trace.Command{Kind: trace.CommandRestart, Node: 2}},
			{2020, trace.Command{Kind: trace.CommandCampaign, Node: 2}},
			{2500, trace.Command{Kind: trace.CommandRestart, Node: 1}},
		} {
			advance(t, c, step.at*ms, nil)
			do(t, c, step.cmd)
		}
		advance(t, c, 5000*ms, nil)
		before, _ := c.Status(1)
		advance(t, c, 10_000*ms, nil)
		after, _ := c.Status(1)
		if removed, _ := c.Status(3); removed.Role != raft.Learner || after.Term != before.Term {
			t.Errorf("pre-vote %s: S3 is a %v, and the term went from %d to %d", preVote,
				removed.Role, before.Term, after.Term)
		}
	}
}
