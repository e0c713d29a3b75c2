package scene

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// A server that the observer cannot reach shows what the leader reports, and never looks down.
func TestAServerThatIsNotVisibleIsNotDrawnAsFailed(t *testing.T) {
	for report, caption := range map[string]string{"": "not visible from here",
		trace.ReportedActive: "reported by the leader", trace.ReportedBehind: "behind the leader",
		trace.ReportedInactive: "not responding to the leader"} {
		s := trace.State{Nodes: []trace.NodeState{
			{ID: 1, Known: true, Alive: true, Role: raft.Leader, Term: 2},
			{ID: 2, Facts: []trace.Fact{{Name: trace.FactNotVisible, Value: "it takes too long"},
				{Name: trace.FactReported, Value: report}}}}}
		var p Picture
		look := theme.Light()
		Build(&p, &s, View{Width: 1000, Height: 700, Scale: 1, Theme: look})
		if !slices.ContainsFunc(p.Shapes, func(s Shape) bool {
			return strings.Contains(s.Text,
				caption)
		}) {
			t.Errorf("report %q: the caption %q is missing", report, caption)
		}
		alarming := slices.ContainsFunc(p.Shapes, func(s Shape) bool {
			return s.Color == look.Down || s.Color == look.Broken
		})
		if alarming {
			t.Errorf("report %q: drawn as a fault: %v", report, alarming)
		}
	}
}
