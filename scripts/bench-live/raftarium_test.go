//go:build linux

package main

import (
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

func TestARealClusterReportsItsLeaderAndAcceptsAWrite(t *testing.T) {
	t.Setenv("GOWORK", "off") // the root module's own dependencies are already compiled
	p := programs{raftarium: filepath.Join(t.TempDir(), "raftarium")}
	if err := harness.Build(t.Context(), "../..", p.raftarium, harness.Raftarium); err != nil {
		t.Fatal(err)
	}
	c, err := newRaftarium(t.TempDir(), p, condition{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.destroy()

	if _, err := c.start(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := c.put(t.Context(), "a", []byte("1")); err != nil {
		t.Fatal(err)
	}
	if value, err := c.get(t.Context(), "a"); string(value) != "1" {
		t.Errorf("read %q, %v; want 1", value, err)
	}
}
