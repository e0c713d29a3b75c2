package jsraft_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/runner/wazerohost"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/testenv"
)

var sharedEngine = sync.OnceValues(func() (quickjs.Engine, error) {
	return wazerohost.New(context.Background())
})

func newProgram(t testing.TB, source string) (step.Program, error) {
	t.Helper()
	engine, err := sharedEngine()
	if err != nil {
		t.Fatal(err)
	}
	program, err := jsraft.New(engine, "raft.js", source)
	if err == nil {
		t.Cleanup(func() { program.Close() })
	}
	return program, err
}

func newLab(t testing.TB, source string) *lab.Lab {
	t.Helper()
	program, err := newProgram(t, source)
	if err != nil {
		t.Fatal(err)
	}
	l, err := lab.New(t.Context(), program, lab.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// solution returns the solution of the levels, a correct Raft.
func solution(t testing.TB) string { return readFile(t, "../levels/code/solution.js") }

func readFile(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// edited returns the solution after replacing each old text by the new one after it.
func edited(t testing.TB, oldAndNew ...string) string {
	t.Helper()
	source := solution(t)
	for i := 0; i < len(oldAndNew); i += 2 {
		if !strings.Contains(source, oldAndNew[i]) {
			t.Fatalf("the program does not contain %q", oldAndNew[i])
		}
		source = strings.Replace(source, oldAndNew[i], oldAndNew[i+1], 1)
	}
	return source
}

// lineOf returns the number of the first line that contains a text.
func lineOf(t testing.TB, source, text string) int {
	t.Helper()
	before, _, found := strings.Cut(source, text)
	if !found {
		t.Fatalf("the program does not contain %q", text)
	}
	return strings.Count(before, "\n") + 1
}

// search returns the first of the seeds from 1 to last that fails, or nil.
func search(t testing.TB, l *lab.Lab, last uint64) *lab.Outcome {
	t.Helper()
	var seed uint64
	failed, totals, err := l.Search(t.Context(), lab.Search{Next: func() (uint64, bool) {
		seed++
		return seed, seed <= last
	}})
	if err != nil || totals.Inconclusive > 0 {
		t.Fatalf("%d runs were inconclusive, and the error is %v", totals.Inconclusive, err)
	}
	return failed
}

func explain(t *testing.T, l *lab.Lab) *verdict.Verdict {
	t.Helper()
	failed := search(t, l, 100)
	if failed == nil {
		t.Fatal("the lab found no bug")
	}
	failure, err := l.Explain(t.Context(), failed)
	if err != nil {
		t.Fatal(err)
	}
	return &failure.Verdict
}

func mainLine(v *verdict.Verdict) verdict.Line {
	for _, s := range v.Story {
		for _, line := range s.Lines {
			if line.Main {
				return line
			}
		}
	}
	return verdict.Line{}
}

func TestACorrectRaftPassesAndItsFieldsAreRead(t *testing.T) {
	l := newLab(t, edited(t))
	if failed := search(t, l, 10); failed != nil {
		t.Fatalf("seed %d: %+v", failed.Seed, failed.Finding)
	}
	want := "the term from currentTerm, the vote from votedFor, the log from log, " +
		"the commit index from commitIndex"
	if got := strings.Join(l.Fields.Describe(), ", "); got != want || !l.Persists {
		t.Errorf("the lab reads %q, and Persists is %v", got, l.Persists)
	}
}

func TestAVerdictNamesTheLineAndTheServersFromOne(t *testing.T) {
	testenv.Slow(t)
	source := edited(t, "if (this.termAt(index) === entry.term) continue;", "")
	v := explain(t, newLab(t, source))
	if main := mainLine(v); main.Number != lineOf(t, source, "this.log.length = index - 1") ||
		!strings.HasPrefix(main.Effect, "log: ") {
		t.Errorf("the main line is %+v in %+v", main, v)
	}
	if strings.Join(v.Names, " ") != "S1 S2 S3" || !strings.HasPrefix(v.Title, v.Name(v.Server)) {
		t.Errorf("the names are %v, and the title is %q", v.Names, v.Title)
	}
}

func TestAnErrorIsAVerdictWithItsLine(t *testing.T) {
	source := edited(t, "entry ? entry.term : 0", "entry.term")
	v := explain(t, newLab(t, source))
	last := v.Story[len(v.Story)-1]
	if v.Kind != verdict.Crash ||
		mainLine(v).Number != lineOf(t, source, "return entry.term") ||
		!strings.HasPrefix(last.Text, "`entry` is `undefined` here") {
		t.Errorf("the verdict is %+v", v)
	}
}

// firstError returns the line and text of the error that stops a program in the first runs.
func firstError(t *testing.T, source string) (line int, text string) {
	t.Helper()
	program, err := newProgram(t, source)
	if mistake, ok := errors.AsType[*jsraft.SourceError](err); ok {
		return mistake.Line, mistake.Text
	} else if err != nil {
		t.Fatal(err)
	}
	if failure := exercise(t, program); failure != nil {
		return failure.Line, failure.Text
	}
	return 0, ""
}

func BenchmarkSearch(b *testing.B) {
	l := newLab(b, edited(b))
	for b.Loop() {
		search(b, l, 30)
	}
}

func BenchmarkNew(b *testing.B) {
	for b.Loop() {
		newLab(b, edited(b))
	}
}
