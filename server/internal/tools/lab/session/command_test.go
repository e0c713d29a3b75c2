package session_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/runner/target"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/server/internal/tools/lab/report"

	"github.com/raftarium/raftarium/internal/testenv"
)

// These tests are not in server/cmd/raftarium because that package is tested under the race
// detector, which makes compiling a WebAssembly module ten times slower.
func TestTheCommand(t *testing.T) {
	testenv.Slow(t)
	program := filepath.Join(t.TempDir(), "raftarium")
	if err := testenv.BuildRaftarium("../../../../..", filepath.Dir(program)); err != nil {
		t.Fatal(err)
	}
	goCache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	cache := t.TempDir()
	command := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+cache,
			"GOCACHE="+strings.TrimSpace(string(goCache)))
		return cmd
	}
	t.Run("finds a bug in a checkout of the course", func(t *testing.T) {
		findsBug(t, command, cache)
	})
	t.Run("reports a compile error as JSON", func(t *testing.T) { doesNotCompile(t, command) })
	t.Run("tests again after a save", func(t *testing.T) { watches(t, command) })
	t.Run("tests a file from the page", func(t *testing.T) {
		testenv.SkipIfShort(t) // tests several whole levels
		testsScript(t, command)
	})
	t.Run("names the remedy for bad input", func(t *testing.T) { refuses(t, command) })
}

// hashOfRuns builds the program in dir in this process, with the command's cache of machine code,
// and returns the hash of its first runs.
func hashOfRuns(t *testing.T, dir, cache string, runs int) string {
	subject := target.Target{Path: dir,
		CacheDir: filepath.Join(cache, "raftarium", "lab")}
	_, totals := search(t, open(t, subject), uint64(runs))
	return fmt.Sprintf("%016x", totals.Hash)
}

func findsBug(t *testing.T, command func(...string) *exec.Cmd, cache string) {
	dir, out := t.TempDir(), t.TempDir()
	if err := reference.WriteCourse(dir, reference.Variant{Bug: "truncate-always"}, 2024); err != nil {
		t.Fatal(err)
	}
	junit, recording := filepath.Join(out, "lab.xml"), filepath.Join(out, "bug.raftrace")
	cmd := command("lab", "--json", "--jobs", "1", "--junit", junit, "--record", recording, dir)
	text, _ := cmd.Output()
	var r report.Report
	if err := json.Unmarshal(text, &r); err != nil || cmd.ProcessState.ExitCode() != 3 ||
		r.Verdict.Exhibit != "truncate-always" || r.Program != dir || r.Verdict.Program != dir {
		t.Fatalf("%v, %v: %s", err, cmd.ProcessState, text)
	}
	if hash := hashOfRuns(t, dir, cache, r.Runs); hash != r.Hash {
		t.Errorf("two processes had different runs: %s and %s", r.Hash, hash)
	}
	if xml, _ := os.ReadFile(junit); !strings.Contains(string(xml), `failures="1"`) ||
		!strings.Contains(string(xml), `classname="`+dir+`"`) {
		t.Errorf("JUnit: %s", xml)
	}
	check := command("check", recording)
	if text, _ := check.CombinedOutput(); check.ProcessState.ExitCode() != 3 {
		t.Errorf("checking the recording: %v: %s", check.ProcessState, text)
	}
}

func doesNotCompile(t *testing.T, command func(...string) *exec.Cmd) {
	dir := t.TempDir()
	source := []byte("package main\n\nfunc main() { missing() }\n")
	if err := os.WriteFile(filepath.Join(dir, "main.go"), source, 0o644); err != nil {
		t.Fatal(err)
	}
	cmd := command("lab", "--json", dir)
	text, _ := cmd.Output()
	var r report.Report
	if err := json.Unmarshal(text, &r); err != nil || cmd.ProcessState.ExitCode() != 1 ||
		r.Program != dir || !strings.Contains(r.Error, "main.go:3:15: undefined: missing") {
		t.Errorf("%v, %v: %s", err, cmd.ProcessState, text)
	}
}

func watches(t *testing.T, command func(...string) *exec.Cmd) {
	testenv.Python(t)
	dir := t.TempDir()
	script := filepath.Join(dir, "raft.py")
	hint, err := command("lab", "--new", "python", dir).CombinedOutput()
	if err != nil || !strings.Contains(string(hint), humanize.Shell("--watch", "--", script)) {
		t.Fatalf("%v: %s", err, hint)
	}
	cmd := command("lab", "--watch", "--no-page", "--", script)
	pipe, err := cmd.StdoutPipe()
	if cmd.Stderr = cmd.Stdout; err != nil || cmd.Start() != nil {
		t.Fatal("the command did not start")
	}
	lines := bufio.NewScanner(pipe)
	round := func() (text string) {
		for lines.Scan() && !strings.HasPrefix(lines.Text(), "Waiting for the next save") {
			text += lines.Text() + "\n"
		}
		return text
	}
	if text := round(); !strings.Contains(text, "No server starts an election") ||
		!strings.Contains(text, "with your rights") {
		t.Errorf("for the skeleton:\n%s", text)
	}
	if err := os.WriteFile(script, []byte("def broken(:\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if text := round(); !strings.Contains(text, "SyntaxError") {
		t.Errorf("after the save:\n%s", text)
	}
	_ = cmd.Process.Signal(os.Interrupt)
	_, _ = io.Copy(io.Discard, pipe)
	if _ = cmd.Wait(); cmd.ProcessState.ExitCode() != 1 {
		t.Errorf("after Ctrl-C: %v", cmd.ProcessState)
	}
}

func refuses(t *testing.T, command func(...string) *exec.Cmd) {
	empty := t.TempDir()
	for _, c := range []struct {
		args   []string
		status int
		text   string
	}{
		{nil, 2, "name its directory"},
		{[]string{"python3", "raft.py"}, 2, "put the whole command after --"},
		{[]string{"--shard", "2/2", empty}, 2, "must be i/n"},
		{[]string{"--nodes", "0", empty}, 2, "between 1 and 9"},
		{[]string{"--level", "99", empty}, 2, "must be a number from 1 to"},
		{[]string{"--level", "1", "--seeds", "5", empty}, 2, "leave out --seeds"},
		{[]string{"--level", "1", "--", "node", "raft.js"}, 2, "name the JavaScript file"},
		{[]string{"--level", "1", empty}, 1, "is not a file"},
		{[]string{empty}, 1, "has neither of the two interfaces that the lab supports"},
		{[]string{filepath.Join(empty, "missing")}, 1, "was not found"},
		{[]string{"--step", "--seeds=5", "--env", "A=b", "--env=C=d", "--verbose=false", os.Args[0]}, 1,
			"raftarium lab --env A=b --env C=d --seeds 5 --step --verbose=false -- "},
		{[]string{"--", "sh", "-c", "echo hello"}, 1, "init"},
	} {
		cmd := command(append([]string{"lab"}, c.args...)...)
		text, _ := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != c.status || !strings.Contains(string(text), c.text) {
			t.Errorf("%q: %v: %s", c.args, cmd.ProcessState, text)
		}
	}
}
