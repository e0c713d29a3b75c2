//go:build !js

package scene_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/scene/example"
	"github.com/raftarium/raftarium/viz/theme"
)

// withTerms returns a cluster whose logs have the same number of committed entries in each term.
func withTerms(servers int, terms raft.Term, entries raft.Index) *trace.State {
	s := example.Calm(servers)
	s.Flights = nil
	for i := range s.Nodes {
		n := &s.Nodes[i]
		n.Log = trace.Log{}
		for term := range terms {
			from := raft.Index(term)*entries + 1
			n.Log.Runs = append(n.Log.Runs, trace.Run{From: from, To: from + entries - 1, Term: term + 1})
		}
		n.Term, n.Commit, n.SavedLast = terms, n.Log.Last().Index, n.Log.Last()
	}
	return s
}

func TestAFoldHasTheColoursOfItsTerms(t *testing.T) {
	bothLayouts(t, func(t *testing.T, layout scene.Layout) {
		// The fold has the colour of its last term, and its strip has one band for each term.
		for terms, bands := range map[raft.Term][]raft.Term{1: {1}, 2: {2, 1, 2}, 3: {3, 1, 2, 3}, 5: {5, 1, 2, 3, 4, 5}} {
			v := view(940, 575, 1)
			v.Layout, v.Bodies = layout, &trace.Bodies{}
			var p scene.Picture
			scene.Build(&p, withTerms(3, terms, 40), v)
			x, y := scene.SlotAt(&p, 2, 1)
			var got, want []theme.Color
			for _, s := range p.Shapes {
				isInFold := near(s.X, x) < 22 && near(s.Y, y) < 32
				if s.Kind == scene.Box && s.Spot < 0 && isInFold && s.Color != v.Theme.Card {
					got = append(got, s.Color)
				}
			}
			for _, term := range bands {
				_, solid := v.Theme.Fills(term)
				want = append(want, solid)
			}
			if !slices.Equal(got, want) {
				t.Errorf("a fold of %d terms has the colours %v, want %v", terms, got, want)
			}
		}
	})
}

func TestARangeIsNotCutToItsEnd(t *testing.T) {
	for _, entries := range []raft.Index{20, 200, 2000} {
		p := inRows(withTerms(8, 1, entries), 390, 380)
		for _, s := range p.Shapes {
			if strings.HasPrefix(s.Text, "–") {
				t.Fatalf("a thin lane with %d entries says %q", entries, s.Text)
			}
		}
	}
}
