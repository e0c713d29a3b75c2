package scene_test

import (
	"testing"

	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
)

// large are numbers of nodes that stand on a large ring, and in rows.
var large = []int{12, 25, 40, 101}

// Among many nodes the links of the leader are drawn and no others, except for the three that are cut.
func TestTheLeadersLinksAreBundled(t *testing.T) {
	for _, n := range large {
		var p scene.Picture
		v := view(830, 670, 1)
		scene.Build(&p, example.Large(n), v)
		whole := 0
		for i := range p.Shapes {
			switch s := &p.Shapes[i]; {
			case s.Kind != scene.Line && s.Kind != scene.Path || s.Spot >= 0:
			case s.Color == v.Theme.Link:
				whole++

			}
		}
		if whole < n-4 || whole > n+12 || n <= 25 && whole != n-4 {
			t.Errorf("of %d nodes %d links are drawn whole", n, whole)
		}
	}
}
