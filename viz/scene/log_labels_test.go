//go:build !js

package scene_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/scene"
)

// longerThanLeader leaves S1 with the entries 2 to 6 of term 1, which the leader of term 2 lacks.
var longerThanLeader = elected + "partition S1 | S2 S3 S4 S5\n" +
	strings.Repeat("propose x=1 at S1\nrun 5ms\n", 6) + "kill S1\ncampaign S2\nrun 100ms\nrestart S1\n"

func TestALessonKeepsTheEntriesThatItCompares(t *testing.T) {
	p := fiveServers(t, scene.LayoutRows, longerThanLeader+"run 10ms").finish()
	p.view.Width, p.view.Height = 360, 370
	if !scene.IsFolded(p.draw(), 1, 4) {
		t.Error("outside a lesson, a write without a cell is not folded")
	}

	picture := p.spotlight("S1")
	for i := raft.Index(1); i <= 6; i++ {
		if scene.IsFolded(picture, 1, i) {
			t.Errorf("the lesson folds entry %d", i)
		}
	}
	if len(saying(picture, "term of the entry")) == 0 {
		t.Errorf("the legend does not explain the bare terms:\n%s", scene.Dump(picture))
	}
}

func TestTheOverwrittenEntryIsWithinTheLog(t *testing.T) {
	p := pausedAfter(t, "preVote off\npatient 60s\n"+firstWrite+"partition S1 | S2 S3\n"+
		"propose x=6 at S1\npropose x=7 at S1\npropose x=8 at S1\nrun 30ms\n"+
		"campaign S2\nrun 100ms\nhealAll\nrun until equal on all")
	p.view.Receipts = nil
	if picture := p.draw(); len(saying(picture, "The leader overwrote x = 6 here")) != 1 {
		t.Errorf("the caption does not name entry 3, where the log ends:\n%s", scene.Dump(picture))
	}
}

func TestARestartIsNotExplainedAgain(t *testing.T) {
	p := script(t, 3, "campaign S1\nrun 100ms\nkill S3\npropose x=5\nrun 900ms\nsnapshot\nrun 100ms\n"+
		"restart S3\nrun 900ms\nkill S1\ncampaign S2\nrun 100ms\n", scene.LayoutRing).slowly()
	relearns := func() bool {
		return p.says("Restarted: must relearn what is committed") || p.says("Relearns what is committed")
	}
	p.until("S3 knows every commit", func() bool { return p.state.Node(3) != nil && p.state.Node(3).Commit == 2 })
	for p.step() {
		if relearns() {
			t.Fatalf("S3 relearns again at %d", p.view.Now)
		}
	}
}

func TestAMovingEntryIsOpaqueOnceItHasLeftItsCell(t *testing.T) {
	p := script(t, 3, "campaign S1\nrun 100ms\npropose x=5\nrun 100ms\n", scene.LayoutRing).slowly()
	p.until("S1 appends the write", func() bool { return p.state.Node(1) != nil && p.state.Node(1).Log.Last().Index == 2 })
	p.stepInstant()

	seen := 0
	for range 40 {
		p.view.Now += 100 * raft.Microsecond
		picture := p.draw()
		x, y := scene.SlotAt(picture, 1, 2)
		for _, s := range saying(picture, "x = 5") {
			isMessage := s.Spot >= 0 && picture.Spots[s.Spot].Target.Kind == scene.TargetFlight
			if !isMessage || near(s.X, x)+near(s.Y, y) < 16 {
				continue
			}
			seen++
			if s.Color.A != 255 {
				t.Fatalf("the entry has an opacity of %d at %v, %v", s.Color.A, s.X, s.Y)
			}
		}
	}
	if seen == 0 {
		t.Error("no entry has moved")
	}
}
