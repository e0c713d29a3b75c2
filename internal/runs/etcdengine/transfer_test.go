//go:build !js

package etcdengine

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/statustest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestATransferIsConfirmedOnlyIfTheSuccessorTakesOver(t *testing.T) {
	testenv.Slow(t)
	const ms = raft.Millisecond
	for _, c := range []struct {
		name    string
		killed  []raft.NodeID
		paused  raft.NodeID
		to      raft.NodeID
		askedAt raft.Time
		want    assessment.Outcome
	}{
		{"it takes over", nil, 0, 2, 110 * ms, assessment.Confirmed},
		{"the leader chooses it", nil, 0, 0, 110 * ms, assessment.Confirmed},
		{"the leader loses its quorum", []raft.NodeID{2, 3}, 0, 2, 250 * ms,
			assessment.OutcomeUnknown},
		{"it may still take over", nil, 2, 2, 110 * ms, assessment.OutcomeUnknown},
		{"the leader finds none", []raft.NodeID{2, 3}, 0, 0, 250 * ms, assessment.Refused},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster, _, err := branch.Cluster("sim:?nodes=3&seed=1&store=file&clients=0", nil)
			if err != nil {
				t.Fatal(err)
			}
			cfg := cluster.Config()
			cfg.Engine, cfg.EngineName = New, Name
			if cluster, err = sim.New(cfg); err != nil {
				t.Fatal(err)
			}
			oracle := statustest.Watch(cluster, "")
			reader := statustest.NewReader(t, oracle)
			reader.Do(trace.Command{Kind: trace.CommandCampaign, Node: 1})
			reader.Seek(100 * ms)
			for _, id := range c.killed {
				reader.Do(trace.Command{Kind: trace.CommandKill, Node: id})
			}
			if c.paused != 0 {
				reader.Do(trace.Command{Kind: trace.CommandPause, Node: c.paused})
			}
			reader.Seek(c.askedAt)
			reader.Do(trace.Command{Kind: trace.CommandTransfer, Node: c.to})
			for after := 2 * ms; after < 600*ms; after += 2*ms + after/8 {
				reader.Seek(c.askedAt + after)
				for _, s := range statustest.Statements(reader.Assess(), status.Kinds()) {
					if err := oracle.Check(s); err != nil {
						t.Fatalf("after %d µs: %v", after, err)
					}
				}
			}
			if r := reader.Assess().Requests[0]; r.Outcome != c.want {
				t.Errorf("the outcome is %v (%v), want %v", r.Outcome, r.Refusal.Why, c.want)
			}
		})
	}
}
