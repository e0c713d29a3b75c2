//go:build !js

package scene_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

func isMessage(p *scene.Picture, s *scene.Shape) bool {
	return s.Spot >= 0 && p.Spots[s.Spot].Target.Kind == scene.TargetFlight
}

func TestMessagesWaitOutsideAPausedServer(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := script(t, 3, "campaign S1\nrun 100ms\npause S2\npropose x=5 at S1\nrun 600ms\n", layout)
		p.until("S2 is paused", func() bool { return p.state.Node(2) != nil && p.state.Node(2).Paused })
		for p.step() {
			x, y, hw, hh := scene.LogArea(p.draw(), 2)
			for _, s := range saying(&p.picture, "x = 5") {
				if near(s.X, x) < float64(hw) && near(s.Y, y) < float64(hh) {
					t.Fatalf("at %v, the log of S2 shows an entry that it lacks", p.view.Now)
				}
			}
		}
		waiting, drawn := 0, 0
		for _, f := range p.state.Flights {
			if f.Message.To != 2 || f.Fate != trace.Flying || f.Due >= p.view.Now {
				continue
			}
			if waiting++; slices.ContainsFunc(p.picture.Spots,
				func(s scene.Spot) bool { return s.Target.Event == f.Msg }) {
				drawn++
			}
		}
		if drawn < 1 || drawn > 3 {
			t.Errorf("%d of %d waiting messages are drawn, want 1 to 3", drawn, waiting)
		}
		p.expect(fmt.Sprint(waiting, " messages wait for S2"))
	})
}

func TestAMovingEntryCoversNoHeader(t *testing.T) {
	p := script(t, 5, "campaign S1\nrun 100ms\npropose x=5 at S1\nrun 100ms\n", scene.LayoutRing)
	var f *trace.Flight
	p.until("the entry is sent", func() bool {
		f = flight(p, func(f *trace.Flight, m *raft.AppendEntries) bool {
			return f.Message.To == 5 && m.PrevIndex == 1 && len(m.Entries) == 1
		})
		return f != nil
	})
	const frames = 50
	drawn, closest := 0, math.Inf(1)
	for ; p.view.Now < f.Due; p.view.Now += (f.Due - f.SentAt) / frames {
		pic := p.draw()
		headers := saying(pic, "Follower")
		if len(headers) != 4 {
			t.Fatalf("at %v, %d headers say Follower, want 4", p.view.Now, len(headers))
		}
		for _, s := range saying(pic, "x = 5") {
			if s.Spot >= 0 && pic.Spots[s.Spot].Target.Event == f.Msg {
				drawn++
				for _, h := range headers {
					closest = min(closest, math.Hypot(near(s.X, h.X), near(s.Y, h.Y)))
				}
			}
		}
		for _, fault := range scene.Covered(pic) {
			if strings.Contains(fault, "Follower") {
				t.Fatalf("at %v: %s", p.view.Now, fault)
			}
		}
	}
	if drawn < frames/2 {
		t.Errorf("the moving entry is drawn in only %d of %d frames", drawn, frames)
	}
	if closest > 100 {
		t.Errorf("the entry stays %.0f pixels away from the roles, so it passes no header", closest)
	}
}

func TestAnErasedEntryStaysClearOfItsCaption(t *testing.T) {
	p := lesson(t, "figure8", scene.LayoutRows)
	p.until("an entry is erased", func() bool {
		p.view.Wall += raft.Second
		return len(scene.Exits(p.draw())) > 0
	})
	p.view.Wall += theme.ExitTime * 3 / 4
	fading := find(p.draw(), func(s *scene.Shape) bool {
		opaque := s.Color
		opaque.A = 255
		return s.Kind == scene.Box && s.Color != opaque && !isMessage(&p.picture, s) &&
			slices.Contains(p.view.Theme.Term[:], opaque)
	})
	if len(fading) == 0 || !slices.ContainsFunc(p.picture.Places, func(pl scene.Place) bool {
		_, y, _, hh := scene.LogArea(&p.picture, pl.ID)
		return near(fading[0].Y, y) < float64(hh-fading[0].Y2+1)
	}) {
		t.Errorf("the erased entry is outside of all logs: %+v", fading)
	}
}

func TestAThreeWaySplitHasOneRegionForEachSide(t *testing.T) {
	for sides, want := range map[string]int{"S2 S4 | S1 S3 | S5": 3, "S2 S5 | S1 | S3 S4": 3} {
		p := script(t, 5, "campaign S1\nrun 100ms\npartition "+sides+"\nrun 9ms\n", scene.LayoutRing)
		lines := find(p.finish().draw(),
			func(s *scene.Shape) bool { return s.Kind == scene.Path && s.Dash > 0 })
		if len(lines) != want {
			t.Errorf("%s has %d lines, want %d", sides, len(lines), want)
		}
		p.expect("2 of 5: cannot commit")
	}
}

func TestNoPartitionLineCrossesAWorkingLink(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		for servers := 3; servers <= 7; servers++ {
			p := script(t, servers, "campaign S1\nrun 100ms\n", layout).finish()
			for set := 1; set < 1<<(servers-1); set++ {
				side := func(id raft.NodeID) int { return set >> (id - 1) & 1 }
				p.state.Links = nil
				for _, from := range p.state.Nodes {
					for _, to := range p.state.Nodes {
						if side(from.ID) != side(to.ID) {
							p.state.Links = append(p.state.Links, trace.LinkState{From: from.ID, To: to.ID, Link: trace.Link{Cut: true}})
						}
					}
				}
				lines := find(p.draw(), func(s *scene.Shape) bool { return s.Kind == scene.Path && s.Dash > 0 })
				if crossed := scene.CrossedLinks(&p.picture, side); len(crossed) > 0 || len(lines) == 0 {
					t.Errorf("%d servers, sides %b: %d lines cross %v", servers, set, len(lines), crossed)
				}
			}
		}
	})
}

func TestTheLegendDoesNotReshuffleDuringPlayback(t *testing.T) {
	p := lesson(t, "figure8", scene.LayoutRing)
	p.until("all servers have started", func() bool { return p.state.At > 0 })
	positions, first := map[string]float32{}, ""
	for p.step() {
		p.view.Wall += raft.Second / 2
		for i, s := range find(p.draw(), func(s *scene.Shape) bool {
			return s.Kind == scene.Text && s.Y > p.view.Height-20
		}) {
			if first == "" {
				first = s.Text
			}
			if x, seen := positions[s.Text]; seen && x != s.X || i == 0 && s.Text != first {
				t.Fatalf("at %v, %q has moved or replaced the whole legend", p.view.Now, s.Text)
			}
			positions[s.Text] = s.X
		}
	}
	if _, named := positions["committed"]; !named {
		t.Errorf("the legend has named only %v", positions)
	}
}

func TestAOneWayCutIsNamedInItsDirection(t *testing.T) {
	for want, link := range map[string]trace.LinkState{
		"S1 → S3 cut": {From: 1, To: 3}, "S3 → S1 cut": {From: 3, To: 1},
	} {
		p := script(t, 5, "campaign S1\nrun 100ms\n", scene.LayoutRows).finish()
		link.Link.Cut = true
		p.state.Links = []trace.LinkState{link}
		p.expect(want)
	}
}

func TestAPartitionNamesTheMessagesThatPass(t *testing.T) {
	for want, cuts := range map[string][][2]raft.NodeID{
		"network cut":         {{1, 3}, {2, 3}, {3, 1}, {3, 2}},
		"cut, except S1 → S3": {{2, 3}, {3, 1}, {3, 2}},
		"one-way cut":         {{3, 1}, {3, 2}},
	} {
		for _, layout := range []scene.Layout{scene.LayoutRing, scene.LayoutRows} {
			p := script(t, 3, "campaign S1\nrun 100ms\n", layout).finish()
			p.state.Links = nil
			for _, c := range cuts {
				p.state.Links = append(p.state.Links,
					trace.LinkState{From: c[0], To: c[1], Link: trace.Link{Cut: true}})
			}
			p.expect(want)
		}
	}
}
