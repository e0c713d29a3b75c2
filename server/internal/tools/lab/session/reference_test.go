package session_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/runner/target"
	"github.com/raftarium/raftarium/internal/testenv"
)

// Compiling a module takes seconds, so these tests cover one layout and one variant for each
// interface. scripts/bench-lab builds the others.

func TestWrittenCourseRuns(t *testing.T) {
	testenv.SkipIfShort(t) // builds a Go program
	dir, v := t.TempDir(), reference.Variant{Style: reference.Prefixed, PreVote: true, MatchIndex: true, Shift: -1}
	if err := reference.WriteCourse(dir, v, 2021); err != nil {
		t.Fatal(err)
	}
	if l := passes(t, dir); !l.Persists || !l.Snapshots {
		t.Errorf("persistence: %v, snapshots: %v", l.Persists, l.Snapshots)
	}
}

func TestWrittenMaelstromRuns(t *testing.T) {
	testenv.SkipIfShort(t) // builds a Go program
	dir, v := t.TempDir(), reference.Variant{Forward: true}
	if err := reference.WriteMaelstrom(dir, v); err != nil {
		t.Fatal(err)
	}
	passes(t, dir)
}

// passes builds the program in dir, and checks that it replicates and that its first runs pass.
func passes(t *testing.T, dir string) *lab.Lab {
	l := open(t, target.Target{Path: dir})
	if !l.Replicates {
		t.Error("the trial run found no replication")
	}
	if failed, _ := search(t, l, 3); failed != nil {
		t.Errorf("seed %d: %s", failed.Seed, failed.Finding.Title)
	}
	return l
}

// open builds the subject and makes the trial run.
func open(t *testing.T, subject target.Target) *lab.Lab {
	program, err := subject.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { program.Close() })
	l, err := lab.New(t.Context(), program, lab.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// search runs the seeds from 1 to last, or to the first that fails.
func search(t *testing.T, l *lab.Lab, last uint64) (*lab.Outcome, lab.Totals) {
	var seed uint64
	failed, totals, err := l.Search(t.Context(), lab.Search{Next: func() (uint64, bool) {
		seed++
		return seed, seed <= last
	}})
	if err != nil {
		t.Fatal(err)
	}
	return failed, totals
}

func TestASnapshotThatIsSentBackToTheServiceIsTheMainLine(t *testing.T) {
	testenv.SkipIfShort(t) // builds a Go program
	const (
		start = "func (rf *Raft) Snapshot(index int, snapshot []byte) {\n"
		bug   = "\trf.pending = append(rf.pending, raftapi.ApplyMsg{SnapshotValid: true, " +
			"Snapshot: snapshot, SnapshotIndex: index})\n"
	)
	dir := t.TempDir()
	if err := reference.WriteCourse(dir, reference.Variant{NoNoop: true}, 2026); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "src", "raft1", "raft.go")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	before, after, _ := strings.Cut(string(text), start)
	if err := os.WriteFile(file, []byte(before+start+bug+after), 0o644); err != nil {
		t.Fatal(err)
	}
	l := open(t, target.Target{Path: dir})
	failed, _ := search(t, l, 30)
	if failed == nil {
		t.Fatal("the bug was not found")
	}
	failure, err := l.Explain(t.Context(), failed)
	if err != nil {
		t.Fatal(err)
	}
	main := 0
	for _, step := range failure.Verdict.Story {
		for _, line := range step.Lines {
			if line.Main {
				main = line.Number
			}
		}
	}
	if want := strings.Count(before+start+bug, "\n"); main != want {
		t.Errorf("the main line is %d, want %d, in %+v", main, want, failure.Verdict.Story)
	}
}
