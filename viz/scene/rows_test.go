package scene_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
	"github.com/raftarium/raftarium/viz/theme"
)

func inRows(s *trace.State, w, h float32) *scene.Picture {
	v := view(w, h, 1)
	v.Layout = scene.LayoutRows
	var p scene.Picture
	scene.Build(&p, s, v)
	return &p
}

func TestTheAutomaticLayoutIsRowsOnAPhone(t *testing.T) {
	for size, want := range map[[2]float32]scene.Layout{{360, 430}: scene.LayoutRows,
		{390, 340}: scene.LayoutRows, {500, 345}: scene.LayoutRows, {600, 320}: scene.LayoutRows,
		{940, 575}: scene.LayoutRing} {
		var p scene.Picture
		scene.Build(&p, example.Calm(5), view(size[0], size[1], 2))
		if got := p.Layout(); got != want {
			t.Errorf("on %v the layout is %v", size, got)
		}
	}
}

func TestRowsDoNotOverlap(t *testing.T) {
	for _, size := range sizes {
		for n := 1; n <= 40; n++ {
			standFree(t, fmt.Sprintf("%d rows on %v", n, size), inRows(example.Calm(n), size[0], size[1]))
		}
		for _, e := range []string{"partition", "nine", "oneway", "star", "islands"} {
			p := inRows(named(e), size[0], size[1])
			for i, a := range p.Sides {
				badgeIsClear(t, fmt.Sprintf("%s on %v: badge %q", e, size, a.Text), p, &a, i)
			}
		}
	}
}

func TestTheLayoutChangesSmoothlyWhileThePlayHeadHolds(t *testing.T) {
	s, goal := example.Calm(5), inRows(example.Calm(5), 940, 575).Places[1]
	for _, reduced := range []bool{false, true} {
		v := view(940, 575, 1)
		v.Playing, v.Wall, v.ReducedMotion = false, raft.Second, reduced
		var p scene.Picture
		scene.Build(&p, s, v)
		from := p.Places[1].X
		v.Layout = scene.LayoutRows
		scene.Build(&p, s, v)
		v.Wall += theme.GlideTime / 2
		scene.Build(&p, s, v)
		if x := p.Places[1].X; (x > goal.X && x < from) == reduced || p.Animating() == reduced {
			t.Errorf("reduced motion %v: from %v to %v, S2 is at %v", reduced, from, goal.X, x)
		}
		v.Wall += theme.GlideTime / 2
		if scene.Build(&p, s, v); p.Places[1] != goal || p.Animating() {
			t.Errorf("S2 ends at %v, want %v", p.Places[1], goal)
		}
	}
}

func TestStrokesCutRows(t *testing.T) {
	p := inRows(example.Calm(4), 940, 575)
	x, r := p.Places[0].X, p.Places[0].R
	below := func(i int) float32 { return (p.Places[i].Y + p.Places[i+1].Y) / 2 }
	track := spot(t, p, scene.TargetLink).X
	halves := []scene.Pair{{From: 1, To: 3}, {From: 1, To: 4}, {From: 2, To: 3}, {From: 2, To: 4}}
	for _, c := range []struct {
		name   string
		stroke []scene.Point
		want   []scene.Pair
	}{
		{"between servers", []scene.Point{{X: x - r, Y: below(1)}, {X: x + r, Y: below(1)}}, halves},
		{"between logs", []scene.Point{{X: 500, Y: below(1)}, {X: 700, Y: below(1) + 9}}, halves},
		{"around S2", []scene.Point{{X: x - r, Y: below(0)}, {X: 600, Y: below(0)},
			{X: 600, Y: below(1)}, {X: x - r, Y: below(1)}},
			[]scene.Pair{{From: 1, To: 2}, {From: 3, To: 2}, {From: 4, To: 2}}},
		{"over one track", []scene.Point{{X: track - 9, Y: below(0)}, {X: track + 9, Y: below(0)}},
			[]scene.Pair{{From: 1, To: 2}}},
		{"down the logs", []scene.Point{{X: 500, Y: 0}, {X: 505, Y: 575}}, nil},
	} {
		if got := scene.Crossed(p, c.stroke, nil); !slices.Equal(got, c.want) {
			t.Errorf("a stroke %s cuts %v, want %v", c.name, got, c.want)
		}
	}
}

func TestEverythingInRowsCanBeHit(t *testing.T) {
	hit := map[scene.TargetKind]bool{}
	for _, s := range []*trace.State{example.Partition(), example.Single()} {
		p := inRows(s, 940, 575)
		for _, sp := range p.Spots {
			if scene.Hit(p, (sp.X+sp.X2)/2, (sp.Y+sp.Y2)/2) == sp.Target {
				hit[sp.Target.Kind] = true
			} else if sp.Target.Kind == scene.TargetNode || sp.Target.Kind == scene.TargetScar {
				t.Errorf("%+v cannot be hit", sp.Target)
			}
		}
	}
	if len(hit) != int(scene.TargetRequest) {
		t.Errorf("only these kinds can be hit: %v", hit)
	}
}

// The partition badge that counts S4 must not be placed next to S1, which is in the same partition
// but down.
func TestABadgeStandsByTheServersThatItCounts(t *testing.T) {
	s := example.Calm(5)
	s.Node(1).Alive = false
	for _, a := range []raft.NodeID{1, 4} {
		for _, b := range []raft.NodeID{2, 3, 5} {
			s.Links = append(s.Links, trace.LinkState{From: a, To: b, Link: trace.Link{Cut: true}},
				trace.LinkState{From: b, To: a, Link: trace.Link{Cut: true}})
		}
	}
	for _, layout := range []scene.Layout{scene.LayoutRing, scene.LayoutRows} {
		for _, size := range [][2]float32{{360, 330}, {360, 430}, {500, 345}, {940, 575}} {
			v := view(size[0], size[1], 1)
			v.Layout = layout
			var p scene.Picture
			scene.Build(&p, s, v)
			a := p.Sides[0]
			distance := func(pl scene.Place) float32 { // squared, to the edge of the card
				r := pl.Bounds()
				dx, dy := max(r[0]-a.X, a.X-r[0]-r[2], 0), max(r[1]-a.Y, a.Y-r[1]-r[3], 0)
				return dx*dx + dy*dy
			}
			nearest := slices.MinFunc(p.Places, func(m, n scene.Place) int {
				return int(distance(m) - distance(n))
			})
			if nearest.ID != 4 {
				t.Errorf("%v on %v: %q stands by %v", layout, size, a.Text, nearest.ID)
			}
		}
	}
}

func TestBothLinesOfAThinLaneAreInsideItsOutline(t *testing.T) {
	const outline, descent = 2, 0.6 // from the middle of a line, in font sizes
	lines := 0
	for height := float32(300); height < 460; height += 8 {
		p := inRows(example.Calm(8), 390, height)
		for _, place := range p.Places {
			box := place.Bounds()
			top, bottom := box[1], box[1]+box[3]
			for _, s := range p.Shapes {
				if s.Kind != scene.Text || s.Align != scene.FromLeft || s.Y <= place.Y || s.Y > bottom {
					continue
				}
				if lines++; s.Y+descent*float32(s.Size) > bottom-outline {
					t.Fatalf("%q at %v touches the outline of a lane from %v to %v", s.Text, s.Y, top, bottom)
				}
			}
		}
	}
	if lines == 0 {
		t.Error("no lane has a second line")
	}
}

func TestTheLabelOfASideStaysOutOfOtherRows(t *testing.T) {
	labels := 0
	for n := 5; n <= 8; n++ {
		s := example.Calm(n)
		s.Node(1).Alive = false
		for id := raft.NodeID(1); int(id) <= n; id++ {
			s.Links = append(s.Links, trace.LinkState{From: 2, To: id, Link: trace.Link{Cut: true}},
				trace.LinkState{From: id, To: 2, Link: trace.Link{Cut: true}})
		}
		for height := float32(260); height <= 420; height += 40 {
			p := inRows(s, 390, height)
			labels += len(p.Sides)
			for _, a := range p.Sides {
				if scene.SideIntrudes(p, &a) {
					t.Errorf("%d rows at height %v: %q is misplaced", n, height, a.Text)
				}
			}
		}
	}
	if labels == 0 {
		t.Fatal("no side has a label")
	}
}
