//go:build !js

package scene_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

func TestAPartitionStaysALabelledLine(t *testing.T) {
	const (
		split   = "campaign S1\nrun 100ms\npartition S2 S4 | S1 S3 S5\n"
		learner = "change learn S6\nrun 300ms\n"
		voter   = learner + "change vote S6\nrun 500ms\n"
		except  = "cut, except for S6"
	)
	for name, c := range map[string]struct {
		steps    string
		scissors int
		want     []string
	}{
		"not a member": {"kill S3\nkill S5\n" + learner, 0, []string{except}},
		"learner":      {learner, 0, []string{except, "3 of 5: can commit", "2 of 5: cannot commit"}},
		"voter":        {voter, 0, []string{except, "4 of 6 with S6: can commit", "3 of 6 with S6"}},
		"leader":       {voter + "campaign S6\n", 0, []string{except, "4 of 6 with S6: can commit", "3 of 6 with S6"}},
		"two":          {"change learn S6 S7\n", 0, []string{"cut, except for S6 S7"}},
		"removed":      {"change remove S4\nrun 300ms\nkill S4\n" + learner, 0, []string{except, "3 of 4: can commit"}},
		"cut inside":   {learner + "cut S3 S5\n", 1, []string{except}},
		"cut across":   {learner + "cut S2 S6\n", 1, []string{except}},
		"joined":       {learner + "cut S2 S6\ncut S4 S6\n", 0, []string{"3 of 5: can commit"}},
		"one paused":   {"pause S2\n", 0, []string{"1 of 5 (S2 is paused): cannot commit"}},
		"all down":     {"kill S2\nkill S4\n", 0, []string{"S2 S4 are down"}},
	} {
		t.Run(name, func(t *testing.T) {
			bothLayouts(t, func(t *testing.T, layout scene.Layout) {
				p := script(t, 5, split+c.steps+"run 300ms\n", layout).finish()
				for _, p.header.Epoch = range []int64{0, 1} { // simulated and live
					p.picture = scene.Picture{}
					for _, text := range c.want {
						p.expect(text)
					}
					handles := map[scene.TargetKind]int{}
					for _, s := range p.draw().Spots {
						handles[s.Target.Kind]++
					}
					if handles[scene.TargetScar] != 1 || handles[scene.TargetCut] != c.scissors {
						t.Errorf("%d lines and %d single cuts", handles[scene.TargetScar], handles[scene.TargetCut])
					}
				}
			})
		})
	}
}

func TestTwoSidesAreTwoRegions(t *testing.T) {
	testenv.Slow(t)
	for n := 4; n <= 9; n++ {
		for set := 1; set < 1<<(n-1); set++ {
			s := example.Calm(n)
			for _, from := range s.Nodes {
				for _, to := range s.Nodes {
					if set>>(from.ID-1)&1 != set>>(to.ID-1)&1 {
						s.Links = append(s.Links, trace.LinkState{From: from.ID, To: to.ID, Link: trace.Link{Cut: true}})
					}
				}
			}
			size := pageStages[set%len(pageStages)]
			v := view(size[0], size[1], 1)
			for _, v.Layout = range []scene.Layout{scene.LayoutRing, scene.LayoutRows} {
				var p scene.Picture
				scene.Build(&p, s, v)
				if faults := scene.MisleadingCuts(&p); len(faults) > 0 {
					t.Fatalf("%d servers, sides %b, %v on %v: %v", n, set, v.Layout, size, faults)
				}
			}
		}
	}
}

func TestAConfigurationEntryReadsPlainlyAtEveryWidth(t *testing.T) {
	plain := []string{"[learner S4 voters S1–S3]", "[learner S4 3 voters]", "[1 learner 3 voters]",
		"[members]", "[config]", "[#2]", "[2]"}
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		p := script(t, 3, "campaign S1\nrun 100ms\nchange learn S4\nrun 300ms\n", layout).finish()
		for p.view.Width = 340; p.view.Width < 1400; p.view.Width += 20 {
			x, y := scene.SlotAt(p.draw(), 1, 2)
			var texts []string
			for _, s := range p.picture.Shapes {
				if s.Kind == scene.Text && s.Align == scene.Centred &&
					near(s.X, x) < 10 && near(s.Y, y) < 14 {
					texts = append(texts, s.Text)
				}
			}
			if !slices.Contains(plain, fmt.Sprint(texts)) {
				t.Errorf("at width %v, the entry reads %q", p.view.Width, texts)
			}
		}
	})
}
