//go:build !js

package scene_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

func wantTexts(t *testing.T, p *scene.Picture, counts map[string]int) {
	t.Helper()
	for text, want := range counts {
		if got := len(saying(p, text)); got != want {
			t.Errorf("%q is shown %d times, want %d", text, got, want)
		}
	}
}

func TestARetriedWriteDoesNotLookLost(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := pausedAfter(t, "preVote off\npatient 300ms\n"+firstWrite+"partition S1 | S2 S3\n"+
			"propose x=7 at S1\nrun 30ms\ncampaign S2\nrun 1s\n"+
			strings.Repeat("propose y=1 at S2\nrun 50ms\n", 16)+"healAll\nrun until equal on all")
		p.view.Layout, p.view.Receipts = layout, p.view.Receipts[:2] // y is another client's
		wantTexts(t, p.draw(), map[string]int{"confirmed by S2": 1, "Your x = 7 is safe": 1,
			"retry · term 2": 3, "It was never committed": 0, "serial A2": 0, "your write": 1})
		for id := raft.NodeID(1); id <= 3; id++ {
			if got := cellTexts(p.draw(), id); !slices.Contains(got, "x = 7") ||
				!slices.Contains(got, "y = 1") {
				t.Errorf("%v shows %q, want the visitor's write and the newest one", id, got)
			}
		}
	})
}

func TestCardsShowWholeWritesWithIndexAndTerm(t *testing.T) {
	const long = firstWrite + "propose services/payments/port=80\nrun 100ms\nkill S3\n"
	p := pausedAfter(t, long)
	p.view.Layout, p.view.Receipts = scene.LayoutRing, nil
	wantTexts(t, p.draw(), map[string]int{"…ayments/port = 80": 3})

	p = pausedAfter(t, long+strings.Repeat("propose y=1\nrun 50ms\n", 17)+
		"propose colour=blue\nrun 200ms")
	p.view.Layout, p.view.Receipts = scene.LayoutRing, nil
	wantTexts(t, p.draw(), map[string]int{"colour = blue": 2, "21": 2, "1–3": 1,
		"18 entries behind": 1})
}

func TestLoadIsShownAsARateAndALag(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		var p scene.Picture
		s, v, commit := example.Calm(3), view(1000, 577, 1), raft.Index(11730)
		v.Layout, s.Flights = layout, nil
		run := func(frames int, perFrame raft.Index) {
			for range frames {
				v.Now, commit = v.Now+250*raft.Millisecond, commit+perFrame
				for i, last := range []raft.Index{commit + 4, commit, commit - 40} {
					n := &s.Nodes[i]
					n.Log = trace.Log{Runs: []trace.Run{{From: 1, To: last, Term: n.Term}}}
					n.Commit, n.SavedLast = min(commit, last), n.Log.Last()
				}
				scene.Build(&p, s, v)
			}
		}
		says := func(text string) bool { return strings.Contains(scene.Dump(&p), text) }
		run(8, 250)
		if !says("1000 entries/s") || !says("44 behind") && !says("44 entries behind") {
			t.Errorf("the rate or the lag is missing:\n%s", scene.Dump(&p))
		}
		wantTexts(t, &p, map[string]int{"1–13730": 2, "1–13690": 1})
		if run(16, 0); says("entries/s") {
			t.Error("the rate is still shown after the load has ended")
		}
		wantTexts(t, &p, map[string]int{"#13734": 1})
		if unnamed := scene.UnnamedEntries(&p, s); len(unnamed) > 0 {
			t.Error(unnamed)
		}
	})
}

func TestTheRetryThatOverwritesAValueHasACell(t *testing.T) {
	p := pausedAfter(t, "preVote off\npatient 300ms\n"+firstWrite+"partition S1 | S2 S3\n"+
		"propose x=7 at S1\nrun 30ms\ncampaign S2\nrun 60ms\npropose x=8 at S2\nrun 1s\n"+
		strings.Repeat("propose y=1 at S2\nrun 50ms\n", 16)+"healAll\nrun until equal on all")
	p.view.Width, p.view.Height, p.view.Receipts = 390, 380, p.view.Receipts[:3]
	if retried, newest := p.view.Receipts[1], p.view.Receipts[2]; retried.Index <= newest.Index {
		t.Fatalf("the retry is entry %d, and does not follow entry %d", retried.Index, newest.Index)
	}
	if got := cellTexts(p.draw(), 2); !slices.Contains(got, "x = 7") {
		t.Errorf("S2 shows %q, want the write that decides the value of x", got)
	}
}

func TestMembersDoNotReadAsARangeOfEntries(t *testing.T) {
	p := script(t, 7, "campaign S1\nrun 100ms\nchange remove S7\nrun 200ms\nchange learn S7\n"+
		"run 200ms", scene.LayoutRows).finish()
	p.view.Width, p.view.Height = 390, 380
	if got := cellTexts(p.draw(), 2); !slices.Contains(got, "6 voters") {
		t.Errorf("S2 shows %q, want the number of voters", got)
	}
}

func TestADeadServersLongerLogDoesNotTakeTheLeadersCells(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := fiveServers(t, layout, elected+"partition S1 | S2 S3 S4 S5\n"+
			strings.Repeat("propose x=1 at S1\nrun 5ms\n", 20)+"kill S1\ncampaign S2\nrun 100ms\n"+
			"propose y=1 at S2\nrun 50ms\npropose y=2 at S2\nrun 300ms").finish()
		if got := cellTexts(p.draw(), 2); !slices.Equal(got, []string{"y = 1", "y = 2"}) {
			t.Errorf("the leader shows %q", got)
		}
	})
}

func TestASnapshotFoldsNoOtherLog(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		write := "propose x=1 at S1\nrun 60ms\n"
		for _, writes := range [][2]int{{4, 0}, {2, 2}, {5, 15}, {20, 0}, {19, 1}} {
			cells := func(snapshot string) []raft.Index {
				p := fiveServers(t, layout, elected+strings.Repeat(write, writes[0])+"run 200ms\n"+
					snapshot+strings.Repeat(write, writes[1])+"run 200ms").finish()
				if faults := scene.MisalignedLogs(p.draw()); len(faults) > 0 {
					t.Errorf("with %v writes: %q", writes, faults)
				}
				return scene.CellsOf(&p.picture, 2)
			}
			if with, without := cells("snapshot S4\n"), cells(""); !slices.Equal(with, without) {
				t.Errorf("with %v writes, S2 shows %v if S4 has a snapshot, and otherwise %v",
					writes, with, without)
			}
		}
	})
}

func TestOnlyThePresentLeaderHasASolidHeaderAfterAPause(t *testing.T) {
	p := fiveServers(t, scene.LayoutRing, elected+"pause S1\nrun 50ms\ncampaign S2\nrun 100ms")
	isSolid := func(id raft.NodeID) bool {
		_, solid := p.view.Theme.Fills(p.state.Node(id).Term)
		return scene.HeaderFill(p.draw(), id) == solid
	}
	p.until("S1 is paused", func() bool { return p.state.Node(1) != nil && p.state.Node(1).Paused })
	if !isSolid(1) {
		t.Error("S1 has lost its colour before it was replaced")
	}
	if p.finish(); isSolid(1) || !isSolid(2) {
		t.Errorf("S1 is solid: %t, and S2: %t; want only S2", isSolid(1), isSolid(2))
	}
}

// On a disk, the term and the vote are written above the log.
func TestTheMarkOfAWriteOnADiskIsAtItsLowerCorner(t *testing.T) {
	p := pausedAfter(t, firstWrite)
	p.view.Layout, p.view.Width = scene.LayoutRows, 390
	for spotlight, wantBelow := range map[string]bool{"": false, "show:disk": true} {
		x, y := scene.SlotAt(p.spotlight(spotlight), 1, 2)
		marks := find(&p.picture, func(s *scene.Shape) bool {
			return s.Kind == scene.Disc && s.R == 6 && near(s.X, x) < 50 && near(s.Y, y) < 30
		})
		if len(marks) != 1 || marks[0].Y > y != wantBelow {
			t.Errorf("with the spotlight %q, the entry at %.0f has the marks %v", spotlight, y, marks)
		}
	}
}

// The steps of an answer light different receipts, and the logs must stay in place between them.
func TestALitReceiptDoesNotMoveTheLogs(t *testing.T) {
	logAt := func(spotlight string) float32 {
		p := fiveServers(t, scene.LayoutRows, elected+"propose x=5 at S1\nrun 200ms").finish()
		p.view.Width, p.view.Height = 360, 420
		x, _, _, _ := scene.LogArea(p.spotlight(spotlight), 2)
		return x
	}
	want := logAt("e2")
	if got := logAt("e2 you:x=5"); got != want {
		t.Errorf("with a lit receipt, the log is at %v, want %v", got, want)
	}
	if got := logAt("you"); got >= want {
		t.Errorf("on the first screen, the log is at %v, want it to the left of %v", got, want)
	}
}
