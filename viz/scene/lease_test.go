package scene_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

// A leader's lease is drawn as a ring that runs out when no follower responds. If leases are
// disabled, there is no ring.
func TestTheLeaseRunsOut(t *testing.T) {
	s := example.Leased()
	lead := s.Node(1)
	// gauge gives how far around the leader the full part goes, and the caption.
	gauge := func() (around float32, says string) {
		var p scene.Picture
		v := view(830, 670, 1)
		scene.Build(&p, s, v)
		for i := range p.Shapes {
			sh := &p.Shapes[i]
			if sh.Kind == scene.Arc && sh.Spot >= 0 && p.Spots[sh.Spot].Target.Node == 1 {
				around = sh.A1 - sh.A0
				if sh.Dash == 0 {
					t.Error("the lease is a solid ring, like an election timer")
				}
			}
			if strings.HasPrefix(sh.Text, "term 2 · ") {
				says = sh.Text
			}
		}
		return around, says
	}
	last := float32(7)
	for _, c := range []struct {
		left raft.Time
		says string
	}{
		{100, "term 2 · no majority · lease"}, {40, "term 2 · no majority · lease"},
		{0, "term 2 · lease expired"},
	} {
		lead.Lease = example.Now + c.left*raft.Millisecond
		lead.LeaseFrom = lead.Lease - 130*raft.Millisecond
		around, says := gauge()
		if around >= last || (around > 0) != (c.left > 0) || says != c.says {
			t.Errorf("with %d ms left the gauge goes %v around, and %q is said", c.left, around, says)
		}
		last = around
	}
	lead.Lease, lead.LeaseFrom = 0, 0
	if around, says := gauge(); around != 0 || says != "term 2 · no majority" {
		t.Errorf("without leases the gauge goes %v around, and %q is said", around, says)
	}
}
