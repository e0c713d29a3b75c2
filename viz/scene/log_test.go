//go:build !js

package scene_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

// lookOf describes how entry i in a server's log is filled.
func lookOf(p *playback, id raft.NodeID, i raft.Index) string {
	x, y := scene.SlotAt(p.draw(), id, i)
	for _, s := range find(&p.picture, func(s *scene.Shape) bool {
		return s.Kind == scene.Box && s.X == x && s.Y == y && s.Spot < 0 && s.W == 0
	}) {
		switch th := &p.view.Theme; {
		case i > p.state.Node(id).Log.Last().Index:
		case s.Color == th.Card:
			return "hollow"
		case slices.Contains(th.Term[:], s.Color):
			return "pale"
		case slices.Contains(th.Solid[:], s.Color):
			return "solid"
		}
	}
	return "absent"
}

func TestAnEntryTravelsLandsIsSavedAndIsCommitted(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := lesson(t, "entry", layout)
		var f *trace.Flight
		p.until("entry 2 is sent to S3", func() bool {
			f = flight(p, func(f *trace.Flight, m *raft.AppendEntries) bool {
				return f.Message.To == 3 && m.PrevIndex == 1 && len(m.Entries) == 1
			})
			return f != nil
		})
		for id, at := range map[raft.NodeID]raft.Time{1: f.SentAt, 3: f.Due} {
			p.view.Now = at
			pic := p.draw()
			x, y := scene.SlotAt(pic, id, 2)
			if !slices.ContainsFunc(saying(pic, "x = 5"), func(s scene.Shape) bool {
				return s.Spot >= 0 && pic.Spots[s.Spot].Target.Event == f.Msg &&
					near(pic.Spots[s.Spot].X, x) < 1 && near(pic.Spots[s.Spot].Y, y) < 1
			}) {
				t.Errorf("at %v the message is not in the slot of %v", at, id)
			}
		}
		var looks []string
		for p.step() {
			looks = append(looks, lookOf(p, 3, 2))
		}
		want := []string{"absent", "hollow", "pale", "solid"}
		if looks = slices.Compact(looks); !slices.Equal(looks, want) {
			t.Errorf("the slot of S3 looks %q, want %q", looks, want)
		}
		if got := cellTexts(p.draw(), 3); !slices.Equal(got, []string{"x = 5"}) {
			t.Errorf("the log of S3 reads %q", got)
		}
	})
}

func TestAnEntryThatReplacesASavedOneIsUnsaved(t *testing.T) {
	p := lesson(t, "figure8", scene.LayoutRows)
	p.until("S3 has entry 2 of term 3", func() bool {
		n := p.state.Node(3)
		return n != nil && n.Log.Last().Term == 3
	})
	if one, two := lookOf(p, 3, 1), lookOf(p, 3, 2); one != "solid" || two != "hollow" {
		t.Errorf("entry 1 looks %q and entry 2 %q", one, two)
	}
}

// underlines returns the lines under the entries that are the reason for a refusal.
func underlines(p *playback) []scene.Shape {
	return find(p.draw(), func(s *scene.Shape) bool {
		return s.Kind == scene.Line && s.Color == p.view.Theme.Ink && s.Y == s.Y2 && s.X2-s.X > 30 && s.Round
	})
}

func TestARejectionMarksBothEntries(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := lesson(t, "figure8", layout)
		var f *trace.Flight
		p.until("a conflict", func() bool {
			f = flight(p, func(_ *trace.Flight, m *raft.AppendEntriesReply) bool {
				return m.Why == raft.WhyLogConflict
			})
			return f != nil
		})
		for _, id := range []raft.NodeID{f.Message.From, f.Message.To} {
			x, y := scene.SlotAt(p.draw(), id, 2)
			if !slices.ContainsFunc(underlines(p), func(s scene.Shape) bool {
				return s.X < x && s.X2 > x && s.Y > y && s.Y < y+40
			}) {
				t.Errorf("entry 2 of %v is not marked", id)
			}
		}
		if marks := underlines(p.finish()); len(marks) > 0 {
			t.Errorf("%d marks remain when all logs are equal", len(marks))
		}
	})
}

func TestATruncatedEntryDropsOutWhileThePlayHeadHolds(t *testing.T) {
	for _, reduced := range []bool{false, true} {
		p := lesson(t, "figure8", scene.LayoutRows)
		p.view.ReducedMotion, p.view.Playing = reduced, false
		p.view.Hidden = scene.Hide(trace.ClassAppendReply)
		last := func() raft.Term { return p.state.Node(3).Log.Last().Term }
		p.until("S3 has an entry of term 2", func() bool {
			return p.state.Node(3) != nil && last() == 2
		})
		p.until("it is truncated", func() bool {
			p.view.Wall += 2 * raft.Second
			p.draw()
			return last() != 2
		})
		start := scene.Exits(p.draw())
		p.view.Wall += theme.ExitTime / 2
		later := scene.Exits(p.draw())
		if reduced != (len(start) == 0) || !reduced && len(later) == 0 ||
			p.picture.Animating() == reduced {
			t.Errorf("reduced motion %v: the entry is at %v and then at %v", reduced, start, later)
		}
		p.view.Wall += theme.ExitTime
		if len(scene.Exits(p.draw())) > 0 || p.picture.Animating() {
			t.Error("the animation does not end")
		}
	}
}

func TestSeekingBackDropsNoEntry(t *testing.T) {
	p := lesson(t, "entry", scene.LayoutRows)
	p.until("entry 1", func() bool { return p.state.Node(3) != nil && p.state.Node(3).Commit == 1 })
	early := p.state.Clone()
	p.view.Wall = raft.Second
	p.finish().draw()
	p.state, p.view.Now = *early, early.At
	if len(scene.Exits(p.draw())) > 0 {
		t.Error("a seek looks like a truncation")
	}
}

func TestASnapshotIsFoldedAndCarried(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := lesson(t, "snapshot", layout)
		p.until("S1 compacts", func() bool {
			p.view.Wall += 2 * raft.Second
			p.draw()
			return p.state.Node(1) != nil && p.state.Node(1).Log.Base.Index > 0
		})
		if layout == scene.LayoutRows && len(scene.Exits(p.draw())) == 0 {
			t.Error("the compacted entries vanish at once")
		}
		p.view.Wall += theme.ExitTime
		if got := cellTexts(p.draw(), 1); slices.Contains(got, "b = 2") {
			t.Errorf("after the compaction S1 has %q", got)
		}
		p.until("the snapshot is sent", func() bool {
			return flight(p, func(*trace.Flight, *raft.InstallSnapshot) bool { return true }) != nil
		})
		p.view.Now += 4 * raft.Millisecond
		pieces := saying(p.draw(), "piece 1 of 4")
		if !slices.ContainsFunc(pieces, func(s scene.Shape) bool {
			return s.Spot >= 0 && p.picture.Spots[s.Spot].Target.Kind == scene.TargetFlight
		}) {
			t.Error("no message carries the first of four pieces")
		}
	})
}

// diverged returns scenario steps after which the logs diverge at index 22: S1 and S2 have z = 1
// there, and the other servers have 41 entries of a later term.
func diverged() string {
	writes := func(at string, n int) (steps string) {
		for i := range n {
			steps += fmt.Sprintf("propose k=%d at %s\nrun 40ms\n", i, at)
		}
		return steps
	}
	return "campaign S1\nrun 100ms\n" + writes("S1", 20) + "partition S1 S2 | S3 S4 S5\n" +
		"propose z=1 at S1\ncampaign S3\nrun 100ms\n" + writes("S3", 40)
}

func TestLongLogsShowWhereTheyDiffer(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := script(t, 5, diverged(), layout).finish()
		if got := cellTexts(p.draw(), 2); !slices.Contains(got, "z = 1") {
			t.Errorf("S2 shows %q", got)
		}
		got := cellTexts(p.draw(), 4)
		if got[len(got)-1] != "k = 39" || layout == scene.LayoutRows && !p.says("empty") {
			t.Errorf("S4 shows %q", got)
		}
		if got := cellTexts(p.spotlight("e9"), 4); !slices.Contains(got, "k = 7") {
			t.Errorf("with the spotlight on entry 9, S4 shows %q", got)
		}
	})
}

func TestEveryCardShowsTheFirstConflictOfLongLogs(t *testing.T) {
	steps := strings.Replace(diverged(), "propose z=1 at S1\n", strings.Repeat("propose z=1 at S1\nrun 1ms\n", 9), 1)
	p := script(t, 5, steps, scene.LayoutRing).finish()
	for _, width := range []float32{1400, 940, 700} {
		p.view.Width = width
		for id := raft.NodeID(1); id <= 5; id++ {
			if scene.IsFolded(p.draw(), id, 22) {
				t.Errorf("in %v pixels, %v folds entry 22", width, id)
			}
		}
		if blank := scene.UnnamedEntries(&p.picture, &p.state); len(blank) > 0 {
			t.Errorf("in %v pixels: %q", width, blank)
		}
	}
}

func TestNoStaleEntryLooksCommitted(t *testing.T) {
	p := script(t, 5, diverged(), scene.LayoutRows).finish()
	for i, want := range []string{"pale", "pale", "solid", "solid", "solid"} {
		if got := lookOf(p, raft.NodeID(i+1), 22); got != want {
			t.Errorf("entry 22 of S%d is %s, want %s", i+1, got, want)
		}
	}
}

func TestEntriesThatTheTextNamesAreNeverFolded(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := script(t, 5, diverged(), layout).finish()
		for i := 2; i < 12; i++ {
			got := strings.ReplaceAll(fmt.Sprint(cellTexts(p.spotlight(fmt.Sprintf("e%d e30", i)), 4)), " = ", "=")
			got = strings.Replace(got, "[1 ", "[", 1) // the term of the empty entry
			if !strings.HasPrefix(got, fmt.Sprintf("[k=%d ", i-2)) || !strings.Contains(got, " k=7") {
				t.Errorf("with entries %d and 30 named, S4 shows %s", i, got)
			}
		}
		if got := cellTexts(p.spotlight("k=25"), 4); !slices.Contains(got, "k = 25") {
			t.Errorf("a write that the text names is folded: %q", got)
		}
		p.view.Receipts = []receipts.Receipt{{Op: "put", Status: receipts.Lost, Index: 12}}
		if got := cellTexts(p.spotlight(""), 4); !slices.Contains(got, "k = 10") {
			t.Errorf("the position of a lost write is folded: %q", got)
		}
	})
}

func TestEmptyEntriesDoNotDisplaceData(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := script(t, 3, "campaign S1\nrun 100ms\npropose a=1\nrun 100ms\n"+
			strings.Repeat("campaign S2\nrun 100ms\ncampaign S1\nrun 100ms\n", 7), layout).finish()
		p.view.Hidden = scene.HideValues
		if last := p.state.Node(3).Log.Last().Index; last != 16 || len(saying(p.draw(), "a = 1")) != 3 || p.says("empty") {
			t.Errorf("a log of %d entries shows %q", last, cellTexts(&p.picture, 3))
		}
		if len(saying(p.spotlight("e16"), "empty")) != 3 {
			t.Error("an empty entry that the text names is still a bar")
		}
	})
}

// An external cluster ('raftarium attach') reports the indexes and terms of entries, but not their
// contents.
func TestEntriesWithoutBodiesShowTheirIndex(t *testing.T) {
	p := lesson(t, "entry", scene.LayoutRows).finish()
	p.view.Bodies = &trace.Bodies{}
	p.state.Node(2).Log = trace.Log{Base: raft.Mark{Index: 2, Term: 1}}
	if got := cellTexts(p.draw(), 1); !slices.Equal(got, []string{"#1", "#2"}) {
		t.Errorf("S1 shows %q", got)
	}
	if dump := scene.Dump(&p.picture); strings.Contains(dump, "snapshot") ||
		strings.Contains(dump, "empty") || !strings.Contains(dump, "1–2") {
		t.Errorf("the picture claims more than is known:\n%s", dump)
	}
}

func TestShortLogsAreLegibleOnTheStagesOfTheCourse(t *testing.T) {
	const steps = "campaign S1\nrun 100ms\npropose x=1\nrun 50ms\npropose y=2\nrun 50ms\n" +
		"propose x=3\nrun 50ms\npropose z=4\nrun 300ms\n"
	all := []string{"x = 1", "y = 2", "x = 3", "z = 4"}
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		for _, n := range []int{1, 3, 5} {
			p := script(t, n, steps, layout).finish()
			p.view.Hidden = scene.HideValues
			for _, size := range [][2]float32{{360, 430}, {500, 345}, {600, 320}, {850, 265},
				{940, 575}, {1400, 1000}} {
				p.view.Width, p.view.Height = size[0], size[1]
				got := cellTexts(p.draw(), raft.NodeID(n))
				if len(got) < 2 || !slices.Equal(got, all[len(all)-len(got):]) ||
					layout == scene.LayoutRows && len(got) < 3 {
					t.Errorf("%d servers on %v show %q", n, size, got)
				}
				if small := find(&p.picture, func(s *scene.Shape) bool {
					return s.Kind == scene.Text && s.Size < theme.TextSmall
				}); len(small) > 0 {
					t.Errorf("%d servers on %v: %q is too small", n, size, small[0].Text)
				}
			}
		}
	})
}

func TestFramesWithLogsAllocateNothing(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := script(t, 5, diverged(), layout)
		p.until("a long log", func() bool {
			return p.state.Node(3) != nil && p.state.Node(3).Log.Last().Index == 50
		})
		p.view.Wall = raft.Second
		p.spotlight("S1 v count:e22@1 set:S1,S2,S3 set:S3,S4,S5 tap:S2")
		if n := testing.AllocsPerRun(20, func() { p.draw() }); n > 0 {
			t.Errorf("a frame allocates %v times", n)
		}
	})
}
