package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"
)

func TestLazyReplicationIsOptIn(t *testing.T) {
	for name, c := range map[string]struct {
		args           []string
		variable, file string
		want           bool
	}{
		"default":         {},
		"flag":            {args: []string{"--lazy-replication"}, want: true},
		"environment":     {variable: "true", want: true},
		"file":            {file: "lazy-replication: true", want: true},
		"eager flag":      {args: []string{"--eager-replication"}, variable: "true"},
		"eager in a file": {args: []string{"--lazy-replication"}, file: "eager-replication: true"},
	} {
		t.Setenv("RAFTARIUM_LAZY_REPLICATION", c.variable)
		path := filepath.Join(t.TempDir(), "settings.yaml")
		if err := os.WriteFile(path, []byte(c.file+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		var o serveOptions
		cmd := &cobra.Command{}
		o.flags(cmd)
		cmd.Flags().String("config", "", "")
		if err := cmd.ParseFlags(append(c.args, "--config", path)); err != nil {
			t.Fatal(err)
		}
		if err := settings(cmd); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		cfg, _ := o.config() // the error lists the required flags, which do not matter here
		if cfg.LazyReplication != c.want {
			t.Errorf("%s: LazyReplication is %v, want %v", name, cfg.LazyReplication, c.want)
		}
	}
}
