package scene_test

import (
	"math"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

// With many voters a bar grows above a candidate; and all have their names, on a stage of a page
// 1280 pixels wide.
func TestAnElectionOf25(t *testing.T) {
	s := example.Calm(25)
	c := s.Node(7)
	c.Role, c.Tally = raft.Candidate, nil
	bar := func() (part float32) {
		v := view(736, 547, 1)
		v.Inset = scene.Inset{Top: 66, Bottom: 43, Left: 56}
		var p scene.Picture
		scene.Build(&p, s, v)
		names := 0
		for i := range p.Shapes {
			switch sh := &p.Shapes[i]; {
			case sh.Kind == scene.Text && sh.Text != "" && sh.Text[0] == 'S':
				names++
			case sh.Kind == scene.Box && sh.Color == v.Theme.Ink:
				part += sh.X2 / p.Places[6].R
			}
		}
		if names < 25 {
			t.Errorf("%d of 25 names are there", names)
		}
		return part
	}
	if got := bar(); got != 0 {
		t.Errorf("without a vote the bar is %v full", got)
	}
	for id := raft.NodeID(7); id < 17; id++ {
		c.Tally = append(c.Tally, trace.Ballot{Peer: id, Granted: id != 8})
	}
	if got := bar(); math.Abs(float64(got-9.0/25)) > 1e-4 {
		t.Errorf("with 9 of 25 votes the bar is %v full", got)
	}
}

// Among rows no link is drawn by itself: who has lost one says so.
func TestLostLinksAmongRows(t *testing.T) {
	s := example.Calm(49)
	scissors := func() (n int) {
		var p scene.Picture
		v := view(1280, 720, 1)
		scene.Build(&p, s, v)
		for i := range p.Shapes {
			if p.Shapes[i].Kind == scene.Line && p.Shapes[i].Color == v.Theme.Ink {
				n++
			}
		}
		return n / 2
	}
	if n := scissors(); n != 0 {
		t.Errorf("%d scissors without a cut", n)
	}
	s.Links = []trace.LinkState{{From: 3, To: 9, Link: trace.Link{Cut: true}},
		{From: 9, To: 12, Link: trace.Link{Cut: true}}}
	if n := scissors(); n != 3 {
		t.Errorf("%d scissors, want one each for S3, S9 and S12", n)
	}
}
