package statustest

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
)

// A leader that has lost its majority can still commit an entry with earlier acknowledgements.
// Random runs rarely have a fault in that window, so this test tries each millisecond of a write.
func TestNoLeaderCommitsAfterItIsSaidToBeUnable(t *testing.T) {
	const ms = raft.Millisecond
	split := func(groups ...[]raft.NodeID) []trace.Command {
		return []trace.Command{{Kind: trace.CommandPartition, Groups: groups}}
	}
	var oneWay, crashes []trace.Command
	for id := raft.NodeID(3); id <= 5; id++ {
		oneWay = append(oneWay, trace.Command{Kind: trace.CommandCut, From: 1, To: id})
		crashes = append(crashes, trace.Command{Kind: trace.CommandKill, Node: id})
	}
	kinds := []*status.Kind{status.SideCannotCommit, status.CannotCommit, status.CannotConfirm,
		status.StaysBlocked}
	for name, test := range map[string]struct {
		fsync raft.Time // is added to each fsync of the leader
		fault []trace.Command
	}{
		"partition":   {0, split([]raft.NodeID{1, 2}, []raft.NodeID{3, 4, 5})},
		"three sides": {0, split([]raft.NodeID{1}, []raft.NodeID{2, 3}, []raft.NodeID{4, 5})},
		"slow disk":   {30 * ms, split([]raft.NodeID{1}, []raft.NodeID{2, 3, 4, 5})},
		"one-way cut": {0, oneWay},
		"crashes":     {0, crashes},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for delay := 5 * ms; delay < 35*ms; delay += ms {
				cluster, _, err := branch.Cluster(
					"sim:?nodes=5&seed=7&scenario=first&clients=0&checkQuorum=off", mutant.Break)
				if err != nil {
					t.Fatal(err)
				}
				oracle := Watch(cluster, "")
				reader := NewReader(t, oracle)
				reader.Seek(300 * ms)
				reader.Do(trace.Command{Kind: trace.CommandDisk, Node: 1, Disk: trace.Disk{Slow: test.fsync}})
				reader.Do(trace.Command{Kind: trace.CommandPropose, Node: 1, Key: "x", Value: "5"})
				reader.Seek(300*ms + delay)
				for _, c := range test.fault {
					reader.Do(c)
				}
				for _, since := range []raft.Time{0, 3 * ms, 8 * ms, 250 * ms} {
					reader.Seek(300*ms + delay + since)
					a := reader.Assess()
					for _, s := range Statements(a, kinds) {
						if err := oracle.Check(s); err != nil {
							t.Fatalf("%d µs after a fault at %d µs of the write: %v", since, delay, err)
						}
					}
					if since == 250*ms && a.Server(1).CommitsLate {
						t.Errorf("long after a fault at %d µs of the write, S1 is still expected to commit", delay)
					}
				}
			}
		})
	}
}
