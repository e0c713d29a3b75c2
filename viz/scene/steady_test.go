//go:build !js

package scene_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

func TestHeartbeatsFadeOnlyWhileSomethingElseIsUnderWay(t *testing.T) {
	for steps, wantFaded := range map[string]bool{
		"run 100ms":                             false,
		"run 10ms\npropose x=1 at S1\nrun 60ms": true,
		"run 30ms\nread x at S1\nrun 40ms":      false,
	} {
		p := fiveServers(t, scene.LayoutRing, elected+steps)
		p.view.Hidden |= scene.HideLabels
		hearts, faded := 0, false
		for p.stepInstant() {
			f := flight(p, func(f *trace.Flight, m *raft.AppendEntries) bool {
				return m.Heartbeat() && f.SentAt > 300*raft.Millisecond
			})
			if f != nil {
				hearts++
				faded = faded || shapesOf(p, f, scene.Poly)[0].Color != p.view.Theme.Solid[0]
			}
		}
		if hearts == 0 || faded != wantFaded {
			t.Errorf("%q: %d hearts were drawn, and faded is %t", steps, hearts, faded)
		}
	}
}

const threeWrites = elected + "propose x=5 at S1\nrun 50ms\npropose y=7 at S1\nrun 50ms\n" +
	"propose z=9 at S1\nrun 200ms\nkill S1\ncampaign S5\nrun 200ms\n"

func TestEntriesKeepTheirPlacesAsALogGrows(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := fiveServers(t, layout, threeWrites)
		var positions []float32
		for p.stepInstant() {
			if p.state.Node(2).Log.Last().Index >= 2 {
				x, _ := scene.SlotAt(p.draw(), 2, 2)
				positions = append(positions, x)
			}
		}
		if positions = slices.Compact(positions); len(positions) != 1 {
			t.Errorf("entry 2 was at %v", positions)
		}
		if got := cellTexts(p.draw(), 2); !slices.Equal(got, []string{"x = 5", "y = 7", "z = 9"}) {
			t.Errorf("beside two empty entries, the log shows %q", got)
		}
	})
}

func TestASnapshotFliesFromLogToLogAndReplacesNothingOnItsWay(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := fiveServers(t, layout, threeWrites+"snapshot S5\nrun 100ms\nrestart S1\nrun 400ms")
		p.until("S1 has restarted", func() bool { return len(p.state.Nodes) > 0 && p.state.Node(1).Boot > 1 })
		p.untilFlying(trace.ClassSnapshot)
		f := flight(p, func(*trace.Flight, *raft.InstallSnapshot) bool { return true })
		for id, at := range map[raft.NodeID]raft.Time{5: f.SentAt, 1: f.Due} {
			p.view.Now = at
			x, y := scene.SlotAt(p.draw(), id, 2)
			if got := scene.Hit(&p.picture, x, y); got.Event != f.Msg {
				t.Errorf("at %v, the snapshot is not on the log of %v", at, id)
			}
			if got := cellTexts(&p.picture, 1); !slices.Equal(got, []string{"x = 5", "y = 7", "z = 9"}) {
				t.Errorf("at %v, the receiver's log shows %q", at, got)
			}
			p.expect("not piece 1")
		}
	})
}

func TestMessagesBetweenLanesStayOffTheLanes(t *testing.T) {
	p := fiveServers(t, scene.LayoutRows, writeAndElection)
	p.view.Width, p.view.Height = 390, 332
	seen := 0
	for p.stepInstant() {
		lane := p.draw().Places[0].Bounds()
		for _, s := range p.picture.Spots {
			if s.Target.Kind == scene.TargetFlight && s.HW == 0 && s.HH == 0 && s.R < 9.5 && s.R > 8.5 {
				seen++
				if s.X-s.R < lane[0]+lane[2] {
					t.Fatalf("at %v, a message is on the lanes: %+v", p.view.Now, s)
				}
			}
		}
	}
	if seen == 0 {
		t.Error("no message was drawn")
	}
}

func TestAPhoneUsesTheFullNamesOfRoles(t *testing.T) {
	p := fiveServers(t, scene.LayoutAuto, elected+"change remove S1\nrun 300ms").finish()
	p.view.Width, p.view.Height = 360, 332
	p.state.Node(3).Role = raft.PreCandidate
	p.expect("Not a member", "Pre-candidate")
}

func TestALaneNarrowsItsCellsOnlyIfTheWholeLogThenFits(t *testing.T) {
	for writes, want := range map[int]int{6: 6, 9: 4} {
		steps := elected + strings.Repeat("propose x=1 at S1\nrun 60ms\n", writes)
		p := fiveServers(t, scene.LayoutRows, steps).finish()
		p.view.Hidden = 0
		if got := cellTexts(p.draw(), 2); len(got) != want {
			t.Errorf("of %d writes, the log shows %q, want %d", writes, got, want)
		}
	}
}

func TestACommittedEmptyEntryAtTheEndOfALogHasATick(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := fiveServers(t, layout, writeAndElection)
		for want, commit := range []raft.Index{2, 3} {
			p.until("S5 has the entry", func() bool {
				n := p.state.Node(5)
				return n != nil && n.Log.Last().Index == 3 && n.Commit == commit
			})
			x, y := scene.SlotAt(p.draw(), 5, 3)
			ticks := find(&p.picture, func(s *scene.Shape) bool {
				if s.Kind != scene.Path || s.Count != 3 {
					return false
				}
				at := p.picture.Points[s.First]
				return near(at.X, x) < 12 && near(at.Y, y) < 30
			})
			if len(ticks) != want {
				t.Errorf("with commit index %d, entry 3 has %d ticks, want %d", commit, len(ticks), want)
			}
		}
	})
}
