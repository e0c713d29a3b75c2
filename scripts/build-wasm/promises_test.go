package main

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/museum/exhibits"
	"github.com/raftarium/raftarium/raft/trace"
)

// A bug often violates several properties, and the first one need not be what the story is about.
func TestStagedExhibitsBreakThePromiseThatTheyState(t *testing.T) {
	forEachStaged(t, func(t *testing.T, _ *exhibits.Exhibit, x *exhibit) {
		broken := pausedAt(t, x.URI, x.Steps[len(x.Steps)-1]).State().Broken
		stated := slices.ContainsFunc(broken,
			func(v trace.Violation) bool { return v.Check == x.Check })
		if !stated && (x.Check != "" || len(broken) > 0) {
			t.Errorf("the exhibit states %q, but breaks %v", x.Check, broken)
		}
	})
}
