//go:build unix

package main

import (
	"fmt"
	"go/build"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
)

const sample = `package sample

import (
	"testing"
	"time"
)

func TestPasses(t *testing.T) { t.Log("noise") }
func TestSkips(t *testing.T)  { t.Skip("needs a tool") }
func TestDraws(t *testing.T)  { t.Log("first"); t.Skip("only with -pictures") }
func TestFails(t *testing.T)  { t.Error("wrong answer") }
func TestManyErrors(t *testing.T) {
	for i := 1; i <= 4; i++ {
		t.Error("error", i)
	}
}
func TestLogsAfterError(t *testing.T) {
	t.Error("the cause")
	t.Log("the log of S1")
	t.Log("the log of S2")
	t.Log("the log of S3")
}
func TestPanics(t *testing.T) { go func() { panic("broken") }(); select {} }
func TestHangs(t *testing.T) {
	for {
		t.Log("waiting")
		time.Sleep(100 * time.Millisecond)
	}
}
`

func TestResultsAreReported(t *testing.T) {
	testenv.SkipIfShort(t) // builds several test binaries
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"go.mod": "module sample\n", "a_test.go": sample,
		"broken/a_test.go": "package broken\n\nvar _ = missing\n"} {
		if err := os.MkdirAll(filepath.Dir(name), 0o750); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, test := range []struct {
		arg         string
		forbidSkips bool
		stall       time.Duration
		passed      bool
		prints      []string
	}{
		{"-run=Passes|Skips|Draws", false, maxStall, true, []string{"ok   sample",
			"Passed: 1 tests in 1 packages", "Skipped:\n  needs a tool: 1 in sample\nNo test failed."}},
		{"-run=Passes|Skips", true, maxStall, false, []string{"FAILED because tests were skipped"}},
		{"-run=Passes|Draws", true, maxStall, true, []string{"No test failed."}},
		{"-run=Passes|Fails", false, maxStall, false, []string{"wrong answer",
			"above:\n  sample TestFails\n    a_test.go:"}},
		{"-run=ManyErrors|LogsAfterError", false, maxStall, false, []string{
			"  sample TestLogsAfterError\n    a_test.go:14: error 1\n    a_test.go:14: error 2\n" +
				"    a_test.go:14: error 3\n    a_test.go:18: the cause\n"}},
		{"-run=Panics", false, maxStall, false, []string{"panic: broken", "above:\n  sample"}},
		{"./broken", false, maxStall, false, []string{"undefined: missing", "above:\n  sample/broken\n"}},
		{"-run=Hangs", false, time.Second, false, []string{"UNFINISHED: TestHangs", "no test has started or ended"}},
	} {
		var out strings.Builder
		r := newReport(&out)
		if err := (job{dir: ".", flags: []string{test.arg}}).run(r, test.stall); err != nil {
			out.WriteString(err.Error())
		}
		if passed := r.summary.print(&out, "0:01", test.forbidSkips); passed != test.passed {
			t.Errorf("%s: passed is %v, want %v", test.arg, passed, test.passed)
		}
		for _, want := range test.prints {
			if got := out.String(); !strings.Contains(got, want) || strings.Contains(got, "noise") {
				t.Errorf("%s: want %q and no log of a passed test in:\n%s", test.arg, want, got)
			}
		}
	}
}

// TestCheckRunsEveryPackageOnce compares the suites that 'make check' runs without -short with the
// directories that contain tests.
func TestCheckRunsEveryPackageOnce(t *testing.T) {
	testenv.SkipIfShort(t) // lists the packages of every module
	t.Chdir("../../..")
	p := &plan{summary: newReport(io.Discard).summary}
	for _, name := range []string{"sweeps", "upgrades", "packaging", "wine", "race"} {
		if err := suites[name](p); err != nil {
			t.Fatal(err)
		}
	}
	runs := map[string]int{}
	for _, j := range p.jobs {
		if j.cached {
			t.Errorf("'make check' may use cached results for %v", j.packages)
		}
		for _, name := range j.packages {
			if !strings.Contains(strings.Join(j.flags, " "), "-run=") { // it runs the whole package
				runs[strings.TrimPrefix(name, module+"/")]++
			}
		}
	}
	if err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		dir := filepath.Dir(path)
		if dir == "bin" || filepath.Base(dir) == "testdata" {
			return fs.SkipDir
		}
		built, _ := build.Default.MatchFile(dir, filepath.Base(path))
		if built && strings.HasSuffix(path, "_test.go") && dir != "scripts/e2e" && runs[dir] != 1 {
			t.Errorf("%s is run %d times", path, runs[dir])
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
}

func TestQuickUsesTheTestCache(t *testing.T) {
	testenv.Slow(t)
	t.Chdir("../../..")
	p := &plan{summary: newReport(io.Discard).summary}
	if err := suites["quick"](p); err != nil {
		t.Fatal(err)
	}
	if len(p.jobs) != 2 || !p.jobs[0].cached || p.jobs[1].cached ||
		!slices.Contains(p.jobs[1].packages, module+"/scripts/tidy") {
		t.Fatalf("want a cached job, and an uncached one with scripts/tidy: %+v", p.jobs)
	}
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"go.mod": "module sample\n", "a_test.go": printsPID} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, j := range p.jobs {
		j.packages = []string{"."}
		var reasons [2]string
		for i := range reasons {
			r := newReport(io.Discard)
			if err := j.run(r, maxStall); err != nil || len(r.summary.skipped) != 1 {
				t.Fatalf("%v; skipped: %v", err, r.summary.skipped)
			}
			reasons[i] = fmt.Sprint(r.summary.skipped)
		}
		if (reasons[0] == reasons[1]) != j.cached {
			t.Errorf("cached is %v, and two runs report %q", j.cached, reasons)
		}
	}
}

// printsPID is a test whose output differs each time that it runs.
const printsPID = `package sample

import (
	"os"
	"testing"
)

func TestPID(t *testing.T) { t.Skip(os.Getpid()) }
`

func TestOnlyStartsAndEndsAreProgress(t *testing.T) {
	r := newReport(io.Discard)
	for action, want := range map[string]bool{"run": true, "pass": true, "output": false} {
		if got := r.add([]byte(`{"Action":"` + action + `","Package":"p","Test":"T"}`)); got != want {
			t.Errorf("%s is progress: %v, want %v", action, got, want)
		}
	}
}

func TestAnUnfinishedTestIsNamedEvenWithoutOutput(t *testing.T) {
	var out strings.Builder
	r := newReport(&out)
	for name, actions := range map[string][]string{"TestSilent": {"run"},
		"TestPaused": {"run", "pause"}, "TestResumed": {"run", "pause", "cont"}} {
		for _, action := range actions {
			r.add([]byte(`{"Action": "` + action + `", "Package": "sample", "Test": "` + name + `"}`))
		}
	}
	r.add([]byte(`{"Action": "fail", "Package": "sample"}`))
	if !strings.HasPrefix(out.String(), "--- UNFINISHED: TestResumed\n--- UNFINISHED: TestSilent\n") {
		t.Errorf("the report is %q", out.String())
	}
}
