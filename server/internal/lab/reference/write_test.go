package reference

import (
	"context"
	"testing"

	"github.com/raftarium/raftarium/server/internal/lab/mit"
	"github.com/raftarium/raftarium/server/internal/lab/step"
	"github.com/raftarium/raftarium/server/internal/lab/wasi"
)

// Compiling a module takes seconds, so these tests cover one layout and one variant for each
// interface. scripts/bench-lab builds the others.

func TestWrittenCourseRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a Go program")
	}
	dir, v := t.TempDir(), Variant{Style: Prefixed, PreVote: true, MatchIndex: true, Shift: -1}
	if err := WriteCourse(dir, v, 2021); err != nil {
		t.Fatal(err)
	}
	checkCourse(t, open(t, mit.Open, dir), v, 1)
}

func TestWrittenMaelstromRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a Go program")
	}
	dir, v := t.TempDir(), Variant{Forward: true}
	if err := WriteMaelstrom(dir, v); err != nil {
		t.Fatal(err)
	}
	checkMaelstrom(t, open(t, wasi.Open, dir), v, 1)
}

func open(t *testing.T, build func(context.Context, string, string) (step.Program, error),
	dir string) step.Program {
	p, err := build(t.Context(), dir, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return p
}
