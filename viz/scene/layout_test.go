package scene_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

var sizes = [][2]float32{{320, 280}, {390, 340}, {500, 280}, {390, 700}, {830, 670}, {1280, 720},
	{1700, 1300}, {2560, 1600}}

func TestNodesStandFree(t *testing.T) {
	for _, size := range sizes {
		for n := 1; n <= 40; n++ {
			for _, scale := range []float32{1, 1.25, 2} {
				var p scene.Picture
				scene.Build(&p, example.Calm(n), view(size[0], size[1], scale))
				where := fmt.Sprintf("%d nodes on %v at %v", n, size, scale)
				standFree(t, where, &p)
			}
		}
	}
}

func standFree(t *testing.T, where string, p *scene.Picture) {
	t.Helper()
	for i, pl := range p.Places {
		a := pl.Bounds()
		if a[0] < 0 || a[1] < 0 || a[0]+a[2] > p.Width || a[1]+a[3] > p.Height {
			t.Errorf("%s: %v leaves the stage: %v", where, pl.ID, a)
		}
		for _, other := range p.Places[i+1:] {
			b := other.Bounds()
			touch := a[0] < b[0]+b[2] && b[0] < a[0]+a[2] && a[1] < b[1]+b[3] && b[1] < a[1]+a[3]
			if a[2] < a[3] { // circles
				touch = math.Hypot(near(pl.X, other.X), near(pl.Y, other.Y)) < float64(pl.R+other.R)*1.2
			}
			if touch {
				t.Errorf("%s: %v at %v touches %v at %v", where, pl.ID, a, other.ID, b)
			}
		}
	}
}

func TestCardsShrinkToCirclesAsTheClusterGrows(t *testing.T) {
	last := float32(1000)
	for _, n := range []int{3, 5, 7, 9, 12, 25, 101} {
		var p scene.Picture
		scene.Build(&p, example.Calm(n), view(1000, 480, 1))
		box := p.Places[0].Bounds()
		if isCard := box[2] > box[3]; box[2] > last || isCard != (n <= 9) {
			t.Errorf("one of %d servers is %v by %v", n, box[2], box[3])
		}
		last = box[2]
	}
}

func TestPlacesScale(t *testing.T) {
	var one, two scene.Picture
	scene.Build(&one, example.Calm(5), view(830, 670, 1))
	scene.Build(&two, example.Calm(5), view(830, 670, 2))
	x1, y1, r1, ok := one.Place(3)
	x2, y2, r2, ok2 := two.Place(3)
	if !ok || !ok2 || near(2*x1, x2) > 0.1 || near(2*y1, y2) > 0.1 || near(2*r1, r2) > 0.1 {
		t.Errorf("S3 is at %v %v %v, at scale 2 at %v %v %v", x1, y1, r1, x2, y2, r2)
	}
	if _, _, _, ok = one.Place(6); ok {
		t.Error("there is no S6")
	}
}

func near(a, b float32) float64 { return math.Abs(float64(a - b)) }

func TestInsetIsKeptFree(t *testing.T) {
	var p scene.Picture
	v := view(830, 670, 1)
	v.Inset = scene.Inset{Left: 200, Bottom: 90}
	scene.Build(&p, example.Calm(5), v)
	for _, a := range p.Places {
		if a.X-a.R < 200 || a.Y+a.R > 580 {
			t.Errorf("S%d stands in the inset: %v", a.ID, a)
		}
	}
}

// TestBadgesAreClear holds that a badge covers no node, no other badge and no handle, and leaves
// the stage nowhere.
func TestBadgesAreClear(t *testing.T) {
	for _, size := range sizes {
		for _, e := range []string{"partition", "nine", "oneway", "star", "islands"} {
			var p scene.Picture
			scene.Build(&p, named(e), view(size[0], size[1], 1))
			for i, a := range p.Sides {
				badgeIsClear(t, fmt.Sprintf("%s on %v: badge %q", e, size, a.Text), &p, &a, i)
			}
		}
	}
}

func badgeIsClear(t *testing.T, where string, p *scene.Picture, a *scene.Side, i int) {
	t.Helper()
	if a.X-a.W < 0 || a.Y-a.H < 0 || a.X+a.W > p.Width || a.Y+a.H > p.Height {
		t.Errorf("%s leaves the stage", where)
	}
	for _, n := range p.Places {
		dx, dy := max(near(a.X, n.X)-float64(a.W), 0), max(near(a.Y, n.Y)-float64(a.H), 0)
		if math.Hypot(dx, dy) < float64(n.R) {
			t.Errorf("%s covers S%d", where, n.ID)
		}
	}
	for _, b := range p.Sides[:i] {
		if near(a.X, b.X) < float64(a.W+b.W) && near(a.Y, b.Y) < float64(a.H+b.H) {
			t.Errorf("%s covers %q", where, b.Text)
		}
	}
	for _, s := range p.Spots {
		if s.Target.Kind == scene.TargetScar && near(a.X, s.X) < float64(a.W) &&
			near(a.Y, s.Y) < float64(a.H) {
			t.Errorf("%s covers the handle", where)
		}
	}
}

func named(name string) *trace.State {
	for _, e := range example.All() {
		if e.Name == name {
			return e.State
		}
	}
	return nil
}

// TestAnythingGoes draws states that no cluster has.
func TestAnythingGoes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var p scene.Picture
	var bodies trace.Bodies
	for range 800 {
		s := example.Crowd(1+r.IntN(30), r.IntN(40))
		for range r.IntN(60) {
			l := trace.LinkState{From: raft.NodeID(r.IntN(34)), To: raft.NodeID(r.IntN(34))}
			l.Link.Cut = r.IntN(2) == 0
			s.Links = append(s.Links, l)
		}
		for i := range s.Nodes {
			n := &s.Nodes[i]
			n.Role, n.Known, n.Alive = raft.Role(r.IntN(7)), r.IntN(5) > 0, r.IntN(4) > 0
			n.Term, n.Deadline = raft.Term(r.Uint64()), raft.Time(r.Int64())
			n.DeadlineFrom, n.Commit = raft.Time(-r.Int64()), raft.Index(r.Uint64())
			n.Pre, n.Paused, n.Silent = r.IntN(2) == 0, r.IntN(5) == 0, r.IntN(5) == 0
			index := func() raft.Index { return raft.Index(r.Uint64() >> r.IntN(65)) }
			n.Applied, n.SavedLast.Index, n.Log.Base.Index = index(), index(), index()
			for range r.IntN(3) {
				n.Log.Runs = append(n.Log.Runs, trace.Run{From: index(), To: index(), Term: 1})
			}
		}
		for i := range s.Flights {
			f := &s.Flights[i]
			f.Fate, f.Why = trace.Fate(r.IntN(4)), trace.DropWhy(r.IntN(9))
			f.SentAt, f.Due = raft.Time(r.Int64N(1e7)), raft.Time(r.Int64N(1e7))
			f.FateAt = raft.Time(r.Int64N(1e7))
			if r.IntN(4) == 0 {
				f.Message.Body = nil
			}
		}
		v := view(r.Float32()*900, r.Float32()*900, r.Float32()*3)
		v.Layout, v.Hidden = scene.Layout(r.IntN(3)), scene.Hidden(r.Uint32()&r.Uint32())
		v.Bodies, v.Wall = &bodies, raft.Time(r.IntN(1e6))
		v.Spotlight, _ = scene.ParseSpotlight([]string{"", "count:e2 v tap:S3",
			"set:S1 set:S2,S5,S40 t1 e99"}[r.IntN(3)])
		scene.Build(&p, s, v)
		for i := range p.Shapes {
			q := &p.Shapes[i]
			if sum := q.X + q.Y + q.X2 + q.Y2 + q.R + q.A0 + q.A1; sum != sum {
				t.Fatalf("a shape is not a number: %+v", *q)
			}
		}
		scene.Moving(s, &v)
	}
	scene.Build(&p, &trace.State{}, scene.View{})
}

func TestNoExampleHasOverlappingTexts(t *testing.T) {
	for _, size := range sizes {
		for _, e := range example.All() {
			var p scene.Picture
			scene.Build(&p, e.State, view(size[0], size[1], 1))
			if found := scene.Overlaps(&p); len(found) > 0 {
				t.Errorf("%s on %v: %q", e.Name, size, found)
			}
		}
	}
}

func TestTheLabelOfASideIsOnItsSideOfTheCut(t *testing.T) {
	for alone := raft.NodeID(1); alone <= 5; alone++ {
		s, v := example.Calm(5), view(1000, 479, 1)
		for id := raft.NodeID(1); id <= 5; id++ {
			s.Links = append(s.Links, trace.LinkState{From: alone, To: id, Link: trace.Link{Cut: true}},
				trace.LinkState{From: id, To: alone, Link: trace.Link{Cut: true}})
		}
		var p scene.Picture
		scene.Build(&p, s, v)
		label := p.Sides[min(alone-1, 1)]
		if scene.CutBetween(&p, alone, label.X, label.Y) {
			t.Errorf("%q is beyond the cut", label.Text)
		}
	}
}
