//go:build !js

package scene_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

func TestMalformedSpotlightsAreRefused(t *testing.T) {
	for _, text := range []string{"S", "S0", "x", "e0", "e2@", "e2@0", "e-1", "t", "S1:", "S1:t2",
		"S0:e1", "v:S1", "count:", "count:S1", "set:", "set:S1,", "set:S1,x", "tap:", "tap:e1",
		"set:S1 set:S2 set:S3", "S99999999999", "lost:S1", "lost:e1", "lost:S1:e1@2",
		"off:", "off:x", "say:S1", "say:S1>S1", "say:S1<S2", "say:S1>S2:x", "say:S1<>S2:voteReply"} {
		if _, err := scene.ParseSpotlight("S1 " + text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

// figure8c returns the state of Figure 8 (c) in the Raft paper: at index 2, S1, S2 and S3 have
// saved an entry of term 2, and S5, which is down, has one of term 3.
func figure8c(t *testing.T, layout scene.Layout) *playback {
	p := lesson(t, "figure8", layout)
	p.until("S3 has saved entry 2", func() bool {
		return p.state.Node(3) != nil && p.state.Node(3).SavedLast.Index == 2
	})
	return p
}

func TestOnlyAMissingEntryIsMarkedAsDeleted(t *testing.T) {
	p := figure8c(t, scene.LayoutRows)
	p.view.Playing = false
	for text, want := range map[string]bool{"": false, "lost:S4:e2": true, "lost:S1:e2": false} {
		red := find(p.spotlight(text), func(s *scene.Shape) bool {
			return s.Color == p.view.Theme.Broken
		})
		if len(red) > 0 != want {
			t.Errorf("%q draws %d red shapes", text, len(red))
		}
	}
}

func TestTheSpotlightLightsWhatItNamesAndDimsTheRest(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := figure8c(t, layout)
		var plain scene.Picture
		scene.Build(&plain, &p.state, p.view)
		for _, c := range []struct {
			spotlight string
			dimmed    string
		}{
			{"", ""}, {"S2", "S1 S3 S4 S5"}, {"e2", "S4"}, {"e2@3", "S1 S2 S3 S4"},
			{"S3:e2 S4", "S1 S2 S5"}, {"t3", "S1 S2 S3 S4"}, {"S3:v", "S1 S2 S4 S5"},
			{"tap:S1", ""}, {"tap:S1 S2", "S3 S4 S5"}, {"e9", ""},
			{"set:S1,S2,S3", "S4 S5"}, {"set:S1,S2,S3 set:S4,S5,S1", ""},
		} {
			pic := p.spotlight(c.spotlight)
			var dimmed []string
			for _, pl := range pic.Places {
				if saying(pic, pl.ID.String())[0].Color != saying(&plain, pl.ID.String())[0].Color {
					dimmed = append(dimmed, pl.ID.String())
				}
			}
			if got := strings.Join(dimmed, " "); got != c.dimmed {
				t.Errorf("%q dims %q, want %q", c.spotlight, got, c.dimmed)
			}
		}
	})
}

func TestACountIsThatOfTheDisks(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := lesson(t, "figure8", layout)
		p.until("S3 has entry 2", func() bool {
			return p.state.Node(3) != nil && p.state.Node(3).Log.Last().Index == 2
		})
		expect := func(spotlight, want string) {
			t.Helper()
			if len(saying(p.spotlight(spotlight), want)) != 1 {
				t.Errorf("%s does not say %q", spotlight, want)
			}
		}
		expect("count:e2@2", "saved on 2 of 5")
		p.until("it is saved", func() bool { return p.state.Node(3).SavedLast.Index == 2 })
		expect("count:e2@2", "saved on 3 of 5")
		expect("count:e2@3", "saved on 1 of 5") // the only copy is on a server that is down
		p.finish()
		expect("count:e2@2", "saved on 0 of 5")
		p = lesson(t, "snapshot", layout).finish()
		expect("count:e2@1", "saved on 3 of 3") // the entry is now covered by snapshots
	})
}

func TestEachHiddenPartLeavesThePicture(t *testing.T) {
	p := lesson(t, "entry", scene.LayoutRows).finish()

	election, partition := example.Election(), example.Partition()
	for name, sign := range map[string]string{"terms": "term 1", "roles": "Leader", "timers": "arc ",
		"logs": "entry 2", "values": "values", "commit": "committed", "captions": "killed",
		"votes": ", needs", "sides": ": cannot commit"} {
		v, state := p.view, &p.state
		switch name {
		case "votes", "captions":
			v, state = view(830, 670, 1), election
		case "sides":
			v, state = view(830, 670, 1), partition
		}
		for hidden, want := range map[string]bool{"client": true, "client," + name: false} {
			v.Hidden = scene.ParseHidden(hidden)
			var pic scene.Picture
			scene.Build(&pic, state, v)
			if got := strings.Contains(scene.Dump(&pic), sign); got != want {
				t.Errorf("with %q hidden, %q is drawn: %v", hidden, sign, got)
			}
		}
	}
}

func TestOnlyTheServerAtFaultIsMarked(t *testing.T) {
	s := example.Calm(5)
	s.Broken = slices.Clone(example.Roles().Broken)
	s.Broken[0].Nodes = []raft.NodeID{4, 1, 3}
	for check, want := range map[string]int{"quorumKeeps": 1, "electionSafety": 3} {
		s.Broken[0].Check = check
		var p scene.Picture
		scene.Build(&p, s, view(830, 670, 1))
		if got := strings.Count(scene.Dump(&p), "Broken promise"); got != want {
			t.Errorf("%s marks %d servers, want %d", check, got, want)
		}
		v := view(830, 670, 1)
		v.Hidden = scene.ParseHidden("violations")
		if scene.Build(&p, s, v); strings.Contains(scene.Dump(&p), v.Theme.Broken.CSS()) {
			t.Errorf("%s is red although violations are hidden", check)
		}
	}
}

func TestALeaderDoesNotSayThatItIsNone(t *testing.T) {
	s := example.Three() // S2 has refused a write
	for _, want := range []bool{true, false} {
		var p scene.Picture
		scene.Build(&p, s, view(940, 670, 1))
		if got := strings.Contains(scene.Dump(&p), "not the leader"); got != want {
			t.Errorf("S2 is %v, and the refusal is shown: %v", s.Node(2).Role, got)
		}
		s.Node(2).Role = raft.Leader
	}
}
