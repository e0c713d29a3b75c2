//go:build unix

package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const sample = `package sample

import (
	"testing"
	"time"
)

func TestPasses(t *testing.T) { t.Log("noise") }
func TestSkips(t *testing.T)  { t.Skip("there is no tool") }
func TestDraws(t *testing.T)  { t.Log("first"); t.Skip("only with -pictures") }
func TestFails(t *testing.T)  { t.Error("wrong answer") }
func TestPanics(t *testing.T) { go func() { panic("broken") }(); select {} }
func TestHangs(t *testing.T) {
	for {
		t.Log("waiting")
		time.Sleep(100 * time.Millisecond)
	}
}
`

func TestResultsAreReported(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("SKIP_LOG", "skips")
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
		arg    string
		stall  time.Duration
		err    string
		prints []string
	}{
		{"-run=Passes|Skips|Draws", maxStall, "", []string{"ok  \tsample", "there is no tool"}},
		{"-run=Passes|Fails", maxStall, "exit status 1", []string{"FAIL\tsample", "wrong answer"}},
		{"-run=Panics", maxStall, "exit status 1", []string{"panic: broken"}},
		{"./broken", maxStall, "exit status 1", []string{"undefined: missing"}},
		{"-run=Hangs", time.Second, "no test has started or ended", []string{"FAIL\tsample"}},
	} {
		var out strings.Builder
		err := run(&out, test.stall, "-vet=off", "-count=1", test.arg)
		if (err == nil) != (test.err == "") || err != nil && !strings.Contains(err.Error(), test.err) {
			t.Errorf("%s: the error is %v, want %q", test.arg, err, test.err)
		}
		for _, want := range test.prints {
			if got := out.String(); !strings.Contains(got, want) || strings.Contains(got, "noise") {
				t.Errorf("%s: want %q and no log of a passed test in:\n%s", test.arg, want, got)
			}
		}
	}
	const want = "unexpected: sample TestSkips: there is no tool\n" +
		"intended: sample TestDraws: only with -pictures\n"
	if got, err := os.ReadFile("skips"); string(got) != want {
		t.Errorf("the log of skipped tests is %q, %v; want %q", got, err, want)
	}
}

func TestOnlyStartsAndEndsAreProgress(t *testing.T) {
	r := newReport(io.Discard, io.Discard)
	for action, want := range map[string]bool{"run": true, "pass": true, "output": false} {
		if got := r.add([]byte(`{"Action":"` + action + `","Test":"T"}`)); got != want {
			t.Errorf("%s is progress: %v, want %v", action, got, want)
		}
	}
}
