package branch_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
)

// TestCheckpointIncludesPendingCommands takes a checkpoint right after a command, before Next has
// returned the command's events.
func TestCheckpointIncludesPendingCommands(t *testing.T) {
	r := open(t, "sim:?nodes=3&seed=5&preVote=off")
	places := advance(t, r, 700*ms, nil)
	if err := r.Do(trace.Command{Kind: trace.CommandKill, Node: 2}); err != nil {
		t.Fatal(err)
	}
	link, err := r.Checkpoint()
	if err != nil {
		t.Fatal(err)
	}
	again := open(t, link)
	want, got := advance(t, r, 2000*ms, places), advance(t, again, 2000*ms, nil)
	if got[len(got)-1] != want[len(want)-1] {
		t.Errorf("the checkpoint's run ends at %+v, want %+v", got[len(got)-1], want[len(want)-1])
	}
	if again.RaftConfig().PreVote {
		t.Error("the checkpoint has lost preVote=off")
	}
}

func TestCheckpointRefusesTooManyCommands(t *testing.T) {
	r := open(t, "sim:?nodes=3&seed=5")
	for range 2000 {
		if err := r.Do(trace.Command{Kind: trace.CommandPropose, Node: 1, Key: "x"}); err != nil {
			t.Fatal(err)
		}
	}
	if link, err := r.Checkpoint(); err == nil {
		t.Errorf("2000 commands gave a link of %d characters", len(link))
	}
}
