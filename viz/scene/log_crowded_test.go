//go:build !js

package scene_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
)

func TestTheEndOfADivergedLogHasACell(t *testing.T) {
	p := fiveServers(t, scene.LayoutRows, elected+"partition S1 | S2 S3 S4 S5\n"+
		strings.Repeat("propose x=1 at S1\nrun 5ms\n", 6)+
		"kill S1\ncampaign S2\nrun 100ms\nrestart S1\n"+
		strings.Repeat("propose y=1 at S2\nrun 30ms\n", 30)+"run 100ms").finish()
	// The logs first differ at index 2, and the log of S1 ends at 6.
	if got, want := scene.CellsOf(p.draw(), 1), []raft.Index{2, 6}; !slices.Equal(got, want) {
		t.Errorf("S1 has cells for %v, want %v", got, want)
	}
}

func TestASnapshotInALowLaneNamesItsRange(t *testing.T) {
	p := fiveServers(t, scene.LayoutRows, elected+strings.Repeat("propose x=1 at S1\nrun 60ms\n", 8)+
		"run 200ms\nsnapshot S1\nrun 200ms").finish()
	p.view.Width, p.view.Height = 640, 240
	pic := p.draw()
	x, y, hw, hh := scene.LogArea(pic, 1)
	var texts []string
	for _, s := range find(pic, func(s *scene.Shape) bool {
		return s.Kind == scene.Text && near(s.X, x) < float64(hw) && near(s.Y, y) < float64(hh)
	}) {
		texts = append(texts, verbatim.Strip(s.Text))
	}
	if want := []string{"snapshot", "1–9"}; !slices.Equal(texts, want) {
		t.Errorf("the log of S1 says %q, want %q", texts, want)
	}
}

func TestAMostlyCommittedFoldLooksMostlyCommitted(t *testing.T) {
	s, v := withTerms(5, 1, 100), view(1000, 575, 1)
	for i := range s.Nodes {
		s.Nodes[i].Commit = 80
	}
	v.Layout, v.Bodies = scene.LayoutRing, &trace.Bodies{}
	var p scene.Picture
	scene.Build(&p, s, v)
	x, y := scene.SlotAt(&p, 2, 1)
	pale, solid := v.Theme.Fills(1)
	var committed, uncommitted float32
	for _, box := range find(&p, func(s *scene.Shape) bool {
		return s.Kind == scene.Box && s.W == 0 && s.Y == y && near(s.X, x) < 25
	}) {
		switch box.Color {
		case solid:
			committed += 2 * box.X2
		case pale:
			uncommitted += 2 * box.X2
		}
	}
	if uncommitted == 0 || uncommitted > committed/3 {
		t.Errorf("the committed part is %.0f wide, and the rest %.0f", committed, uncommitted)
	}
}

func TestANarrowSkippedRetryIsStruckOut(t *testing.T) {
	p := pausedAfter(t, retried+strings.Repeat("propose y=1\nrun 50ms\n", 3))
	p.view.Layout, p.view.Width = scene.LayoutRows, 400
	pic := p.spotlight("e2 e3 e4 e5 e6 e7 e8")
	// Entries 4 and 5 are narrow writes, and 5 is the retry.
	for i, want := range map[raft.Index]int{4: 0, 5: 1} {
		x, y := scene.SlotAt(pic, 2, i)
		lines := find(pic, func(s *scene.Shape) bool {
			return s.Kind == scene.Line && near(s.X, x) < 8 && near(s.Y, y) < 15
		})
		if len(lines) != want || slices.Contains(scene.CellsOf(pic, 2), i) {
			t.Errorf("entry %d has %d lines, want %d in a narrow column", i, len(lines), want)
		}
	}
}
