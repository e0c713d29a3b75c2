//go:build !js

package scene_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/theme"
)

// smallStages are the sizes of the stage in windows of 360x740, 844x390 and 1366x625.
var smallStages = [][2]float32{{360, 330}, {554, 268}, {1000, 439}}

func TestASnapshotWithALargeIndexIsLabelled(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		for _, base := range []raft.Index{19_983, 1_234_567, 98_765_432_109} {
			span := fmt.Sprint("1–", base)
			for _, servers := range []int{3, 5} {
				s := withTerms(servers, 1, base+1774)
				for i := range s.Nodes {
					n := &s.Nodes[i]
					n.Log.Base = raft.Mark{Index: base, Term: 1}
					n.Log.Runs[0].From, n.Snapshot.Mark = base+1, n.Log.Base
					n.Facts = []trace.Fact{{Name: "Address", Value: "127.0.0.1:7001"}}
				}
				for _, size := range smallStages {
					v := view(size[0], size[1], 1)
					v.Layout, v.Bodies = layout, &trace.Bodies{}
					var p scene.Picture
					scene.Build(&p, s, v)
					for _, block := range p.Shapes {
						if block.Kind != scene.Box || block.Color != v.Theme.Ink2 || block.X2 < 15 {
							continue
						}
						texts := textsIn(&p, block)
						hasWord := slices.ContainsFunc(texts, func(s string) bool { return strings.HasPrefix(s, "snapshot") })
						spanFits := scene.EstimateWidth(span, theme.TextSmall, false) < 2*block.X2
						if !hasWord || spanFits && !strings.Contains(scene.Dump(&p), span) {
							t.Errorf("%d servers on %v: the snapshot up to %d says %q", servers, size, base, texts)
							break
						}
					}
					if n := testing.AllocsPerRun(2, func() { scene.Build(&p, s, v) }); n > 0 {
						t.Errorf("a frame allocates %v times", n)
					}
				}
			}
		}
	})
}

func TestAFoldWithALargeIndexIsLabelled(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		v := view(554, 308, 1)
		v.Layout, v.Bodies = layout, &trace.Bodies{}
		var p scene.Picture
		scene.Build(&p, withTerms(3, 1, 21_757), v)
		if !slices.ContainsFunc(p.Shapes, func(s scene.Shape) bool { return strings.HasPrefix(s.Text, "1–2175") }) {
			t.Errorf("no fold has its range:\n%s", scene.Dump(&p))
		}
	})
}

// textsIn returns the texts that are centred in a box.
func textsIn(p *scene.Picture, box scene.Shape) (texts []string) {
	for _, s := range p.Shapes {
		if s.Text != "" && near(s.X, box.X) < 1 && near(s.Y, box.Y) < float64(box.Y2) {
			texts = append(texts, s.Text)
		}
	}
	return texts
}
