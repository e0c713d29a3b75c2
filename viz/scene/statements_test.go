//go:build !js

package scene_test

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/scene"
)

func TestARetriedWriteDoesNotHideTheNewestRequest(t *testing.T) {
	p := pausedAfter(t, "preVote off\npatient 300ms\n"+firstWrite+"partition S1 | S2 S3\n"+
		"propose x=7 at S1\nrun 30ms\ncampaign S2\nrun 1s\npropose y=1 at S2\nrun 50ms")
	var n narration.Narrator
	n.Receipts, n.Assessment = p.view.Receipts, p.assess()
	if got := n.PickReceipts(1); !slices.Equal(got, []int{2}) {
		t.Errorf("a single row shows receipt %v, want the newest", got)
	}
	n.Assessment.Requests[0].Outcome = assessment.Lost
	if got := n.PickReceipts(1); !slices.Equal(got, []int{0}) {
		t.Errorf("a single row shows receipt %v, want the lost write", got)
	}
}

func TestAServerThatLostItsLogIsNotCalledNew(t *testing.T) {
	p := script(t, 3, "store memory\ncampaign S1\nrun 100ms\nkill S1\nkill S2\nkill S3\nrun 9ms\n",
		scene.LayoutRing)
	p.finish().expect("no entries", "not no entries yet")
}

func TestConflictingEntriesCountAsLag(t *testing.T) {
	p := script(t, 3, "campaign S1\nrun 100ms\npartition S1 | S2 S3\npropose x=1 at S1\n"+
		"run 10ms\ncampaign S2\nrun 50ms\npropose y=1 at S2\nrun 50ms\n", scene.LayoutRing).finish()
	a := p.assess()
	if lag, _ := a.Lag(a.Server(1)); lag != 2 {
		t.Errorf("S1 is %d entries behind, but it lacks both entries of term 2", lag)
	}
}

func TestARestartedServerIsNotSaidToStepDown(t *testing.T) {
	const text = "Saw a higher term: steps down"
	p := script(t, 3, "campaign S1\nrun 100ms\nkill S3\ncut S1 > S2\ncampaign S2\nrun 50ms\n"+
		"kill S1\nrun 10ms\nrestart S1\nrun 10ms\n", scene.LayoutRing).slowly()
	p.until("S1 steps down", func() bool { return p.says(text) })
	p.finish().expect("not " + text)
}

func TestASnapshotDoesNotCallItsVotersTheMembersIfThereAreLearners(t *testing.T) {
	for change, want := range map[string]bool{"remove": true, "learn": false} {
		p := script(t, 4, "campaign S1\nrun 100ms\npropose x=1\nchange "+change+
			" S4\nrun 200ms\nsnapshot S1\nrun 50ms\n", scene.LayoutRing).finish()
		if got := p.says("x = 1 · members: S1–S3"); got != want {
			t.Errorf("after %s S4, the snapshot lists S1–S3 as the members: %t", change, got)
		}
	}
}
