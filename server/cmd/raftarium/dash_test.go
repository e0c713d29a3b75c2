package main

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
)

func TestADashIsAStandardStreamOrRejected(t *testing.T) {
	testenv.SkipIfShort(t)
	inEmptyDirs(t)
	accepted := []string{"backup -", "restore -", "restore - --data d", "restore a - --data d",
		"restore --data d -", "export --out=-", "record ./-", "put k -"}
	lines := append([]string{"restore a --data d -", "restore --from-node a --data d -",
		"status --config=-"}, accepted...)
	eachCommand(command(), func(c *cobra.Command) {
		name := strings.TrimPrefix(c.CommandPath(), "raftarium ")
		for _, word := range argPlaceholders(c) {
			if slices.Contains(pathArgPlaceholders, word) {
				lines = append(lines, name+" -")
			}
		}
		c.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
			if word, _ := pflag.UnquoteUsage(f); slices.Contains(pathFlagPlaceholders, word) {
				lines = append(lines, name+" --"+f.Name+"=-")
			}
		})
	})
	for _, line := range lines {
		_, _, err := prepare(t, io.Discard, strings.Fields(line)...)
		if slices.Contains(accepted, line) || strings.HasSuffix(line, "--value-file=-") {
			if err != nil {
				t.Errorf("%s: %v", line, err)
			}
		} else if exit.Status(err) != exit.Usage || !strings.Contains(err.Error(), "write ./-") {
			t.Errorf("%s was not rejected: %v", line, err)
		}
	}
}

func TestExportToADashWritesToStandardOutput(t *testing.T) {
	inEmptyDirs(t)
	if _, _, err := call("sim", "--for", "1s", "--out", "a.raftrace"); err != nil {
		t.Fatal(err)
	}
	want, _, _ := call("export", "a.raftrace")
	if got, _, err := call("export", "a.raftrace", "-o", "-"); err != nil || got != want || got == "" {
		t.Errorf("got %d bytes, want %d: %v", len(got), len(want), err)
	}
	if _, err := os.Stat("-"); err == nil {
		t.Error("a file named - was created")
	}
}
