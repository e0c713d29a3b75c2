package main

import (
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
)

func TestPrintedCommandsQuoteTheirPaths(t *testing.T) {
	parent := filepath.Join(t.TempDir(), "Ann Lee")
	dir := filepath.Join(parent, "S2")
	spoil(t, patient(t, dir), "second")
	quoted := humanize.Shell(dir)
	says(t, exit.Violation, []string{"wal", "verify", dir}, "raftarium doctor "+quoted)
	says(t, exit.Violation, []string{"doctor", dir}, "raftarium doctor "+quoted+" --as-learner")
	says(t, exit.Usage, []string{"restore", dir, "--data", t.TempDir()}, "--from-node "+quoted)
	says(t, 0, []string{"doctor", dir, "--as-learner", "--id", "4"}, "--data "+quoted)
}
