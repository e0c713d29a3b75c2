package main

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
)

// simulated returns the path and the contents of a new recording.
func simulated(t *testing.T, span string) (string, []byte) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "run.raftrace")
	if _, _, err := call("sim", "--nodes", "3", "--for", span, "--out", path); err != nil {
		t.Fatal(err)
	}
	contents, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return path, contents
}

func TestARecordingIsReplacedOnlyWithForceOnTheCommandLine(t *testing.T) {
	t.Setenv("RAFTARIUM_FORCE", "true")
	input, _ := simulated(t, "100ms")
	settings := filepath.Join(t.TempDir(), "settings.yaml")
	write(t, settings, []byte("force: true\n"))

	for _, args := range [][]string{
		{"export", "--as", "svg", input, "-o"},
		{"export", "--as", "ndjson", input, "-o"},
		{"sim", "--for", "1ms", "--out"},
		{"lab", "missing.js", "--record"},
		{"lab", "missing.js", "--junit"},
	} {
		kept, contents := simulated(t, "200ms")
		args = slices.Concat(args, []string{kept, "--config", settings})

		_, _, err := call(args...)
		if err == nil || !strings.Contains(err.Error(), "is a recording; name another file") {
			t.Errorf("%v: %v", args, err)
		}
		if now, _ := os.ReadFile(kept); !bytes.Equal(now, contents) {
			t.Errorf("%v changed the recording", args)
		}

		if args[0] == "lab" {
			continue // it needs a program to write anything
		}
		_, _, err = call(append(args, "--force")...)
		if now, _ := os.ReadFile(kept); err != nil || bytes.Equal(now, contents) {
			t.Errorf("%v --force did not replace the recording: %v", args, err)
		}
	}
}

func TestAnExportToTextCanBeRepeated(t *testing.T) {
	input, _ := simulated(t, "100ms")
	dir := t.TempDir()
	for _, as := range exportNames() {
		out := filepath.Join(dir, as)
		if _, err := exported("--as", as, "-o", out, input); err != nil {
			t.Fatal(err)
		}
		if _, err := exported("--as", as, "-o", out, input); (err != nil) != (as == "trace") {
			t.Errorf("repeating --as %s: %v", as, err)
		}
	}

	other, _ := simulated(t, "200ms")
	if _, err := exported("-o", filepath.Join(dir, "ndjson"), other); err == nil {
		t.Error("a recording in ndjson was replaced by another one")
	}
	if entries, _ := os.ReadDir(dir); len(entries) != len(exportNames()) {
		t.Errorf("the directory has %v", entries)
	}
}

func TestAnInputIsNeverReplaced(t *testing.T) {
	input, _ := simulated(t, "100ms")
	for _, args := range [][]string{
		{"export", "--force", "-o", input, input},
		{"lab", "--force", "--junit", input, input},
		{"lab", "--force", "--record", input, "--", "python3", input},
	} {
		if _, status, err := call(args...); status != exit.Usage {
			t.Errorf("%v: status %d, %v", args, status, err)
		}
	}
}
