package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
)

// TestSettingsComeFromThreePlaces checks the precedence: flags, then the environment, then the
// settings file.
func TestSettingsComeFromThreePlaces(t *testing.T) {
	file := filepath.Join(t.TempDir(), "raftarium.yaml")
	write(t, file, []byte("# three of them\nnodes: 4\nseed: 6\nfor: 1s\nendpoints: [a:1, b:1]\n"))
	t.Setenv("RAFTARIUM_CONFIG", file)
	t.Setenv("RAFTARIUM_NODES", "3")
	t.Setenv("RAFTARIUM_SEED", "7")
	got := simulate(t, "--seed", "8")
	if got.Nodes != 3 || got.Seed != "8" || got.Seconds != 1 {
		t.Errorf("it runs %d nodes with seed %s for %v s", got.Nodes, got.Seed, got.Seconds)
	}
}

// TestAllWrongSettingsAreNamed checks that mistakes in the environment and in the file are reported
// together.
func TestAllWrongSettingsAreNamed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "raftarium.yaml")
	write(t, file, []byte("store: tape\nlog_level: info\nfor: 5\n"))
	t.Setenv("RAFTARIUM_NODES", "three")
	_, status, err := call("sim", "--config", file)
	if status != exit.Usage {
		t.Fatalf("%d %v", status, err)
	}
	for _, want := range []string{`RAFTARIUM_NODES "three": must be a whole number`,
		`store "tape": must be file`, `no setting "log_level"; did you mean log-level?`,
		`for "5": needs a unit`} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("it does not say %q:\n%v", want, err)
		}
	}
	if _, _, err := call("version", "--config", file); err != nil {
		t.Errorf("a command without settings: %v", err)
	}
}

func TestLeadingZerosDoNotMeanOctal(t *testing.T) {
	file := filepath.Join(t.TempDir(), "raftarium.yaml")
	write(t, file, []byte("nodes: 010\nfor: 1ms\n"))
	t.Setenv("RAFTARIUM_SEED", "0019")
	if got := simulate(t, "--config", file); got.Nodes != 10 || got.Seed != "19" {
		t.Errorf("it runs %d nodes with seed %s", got.Nodes, got.Seed)
	}

	for text, want := range map[string]string{"010": "10", "08": "8", "000": "0", "0_10": "10"} {
		if got := simulate(t, "--config", file, "--seed", text); got.Seed != want {
			t.Errorf("--seed %s runs seed %s", text, got.Seed)
		}
	}
}
