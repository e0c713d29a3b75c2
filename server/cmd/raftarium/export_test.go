package main

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

// exported runs the command and gives what it wrote.
func exported(args ...string) (string, error) {
	var out bytes.Buffer
	cmd := command()
	cmd.SetOut(&out)
	cmd.SetArgs(append([]string{"export"}, args...))
	err := cmd.Execute()
	return out.String(), err
}

// TestExportWritesAllForms makes everything of a recording, to the output and to files.
func TestExportWritesAllForms(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := t.TempDir()
	r, _ := played(t, sim.DefaultConfig(), raft.Second)
	path := filepath.Join(dir, "run.raftrace")
	write(t, path, r.binary.Bytes())
	lines := filepath.Join(dir, "run.ndjson")
	write(t, lines, r.lines.Bytes())
	for as, begins := range map[string]string{"ndjson": `{"format":"raftarium-trace"`,
		"trace": "RAFTTRC1", "scenario": "# With version", "gotest": "// Package recorded",
		"shiviz": "(?<host>", "perfetto": `{"displayTimeUnit"`, "svg": "<svg "} {
		got, err := exported("--as", as, path)
		if err != nil || !strings.HasPrefix(got, begins) {
			t.Errorf("%s: %v, and it begins with %.60q", as, err, got)
		}
		file := filepath.Join(dir, "out-"+as)
		said, err := exported("--as", as, "-o", file, lines)
		body, _ := os.ReadFile(file)
		if err != nil || said != "" || string(body) != got {
			t.Errorf("%s into a file, from ndjson: %v, %d bytes and not %d", as, err, len(body),
				len(got))
		}
	}
	at, _ := exported("--as", "svg", "--at", "1ms", path)
	end, _ := exported("--as", "svg", path)
	if dark, _ := exported("--as", "svg", "--dark", path); at == end || dark == end {
		t.Error("--at and --dark change nothing")
	}
	if !strings.Contains(end, ` width="1920"`) || !strings.Contains(end, "leads term 1</text>") {
		t.Errorf("the picture is too small, or does not say why: %.200s", end)
	}
}

func write(t *testing.T, path string, body []byte) {
	t.Helper()
	if err := os.WriteFile(path, body, 0o644); err != nil {
		t.Fatal(err)
	}
}

// TestExportTellsWhatIsWrong tries what cannot be exported: the error says why, the exit status of
// what kind that is, and no half a file is left.
func TestExportTellsWhatIsWrong(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	dir := t.TempDir()
	r, _ := played(t, sim.DefaultConfig(), 30*raft.Second)
	path, cut, foreign := filepath.Join(dir, "run"), filepath.Join(dir, "cut"),
		filepath.Join(dir, "foreign")
	write(t, path, r.binary.Bytes())
	write(t, cut, r.binary.Bytes()[:r.binary.Len()*3/4])
	write(t, foreign, []byte("hello"))
	out := filepath.Join(dir, "out")
	for _, c := range []struct {
		args   []string
		status int
		want   string
	}{
		{[]string{}, exit.Usage, "the path of a recording"},
		{[]string{"--as", "gif", path}, exit.Usage, `must be trace, ndjson`},
		{[]string{"--as", "ndjson", "--dark", path}, exit.Usage, "--dark needs --as svg"},
		{[]string{"-o", path, path}, exit.Usage, "this is the recording itself"},
		{[]string{filepath.Join(dir, "none")}, 0, "no such file"},
		{[]string{dir}, 0, "directory"},
		{[]string{foreign}, 0, "no recording"},
		{[]string{"--as", "ndjson", "-o", out, cut}, exit.Undecided, "is cut off"},
		{[]string{"--as", "gotest", "-o", out + "2", cut}, exit.Undecided, "is cut off"},
		{[]string{"-o", filepath.Join(dir, "no", "where"), path}, 0, "no such file"},
	} {
		_, err := exported(c.args...)
		var e exit.Error
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: %v", c.args, err)
			continue
		}
		if errors.As(err, &e); e.Status != c.status {
			t.Errorf("%v: status %d and not %d", c.args, e.Status, c.status)
		}
	}
	if _, err := os.Stat(out); err != nil {
		t.Errorf("what can be read of a recording that is cut off was not written: %v", err)
	}
	half := filepath.Join(dir, "half")
	if _, err := exported("--as", "scenario", "-o", half, foreignRun(t, dir)); err == nil {
		t.Error("a run with accidents was made into a scenario")
	}
	if _, err := os.Stat(half); err == nil {
		t.Error("a half file was left")
	}
}

// foreignRun records accidents that the run's address does not name.
func foreignRun(t *testing.T, dir string) string {
	t.Helper()
	cfg := sim.DefaultConfig()
	cfg.Nemesis = sim.AllFaults(200*raft.Millisecond, 2*raft.Second) // unlike sim.RandomFaults
	r, _ := played(t, cfg, 2*raft.Second)
	path := filepath.Join(dir, "accidents")
	write(t, path, r.binary.Bytes())
	return path
}
