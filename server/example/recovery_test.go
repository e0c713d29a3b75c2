//go:build unix

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft/machine"
)

func TestMistypedFlagsKeepTheLastCopy(t *testing.T) {
	c := startCluster(t, 1)
	c.increment("n", 3)
	c.kill(1)

	// The data directory records its UUID, so Start rejects another one before it calls Reset.
	for range 2 {
		c.start(1, "-cluster", uuid.NewString())
		if c.running[1].Wait() == nil {
			t.Fatal("the server accepted another UUID")
		}
		c.wantLog(1, c.uuid.String())
		c.wantSaved(0)
	}

	for i, dir := range []string{"typo1", "typo2"} {
		c.start(1, "-dir", dir)
		c.wantValue(1, "n", "")
		c.wantLog(1, string(machine.ResetEmptyLog))
		c.wantLog(1, c.path("1.db.saved-", i+1))
		c.increment("n", 1)
		c.kill(1)
	}
	for _, dir := range []string{"typo3", "typo4"} {
		c.start(1, "-dir", dir, "-cluster", uuid.NewString())
		c.wantValue(1, "n", "")
		c.wantLog(1, string(machine.ResetOtherCluster))
		c.kill(1)
	}
	c.wantSaved(3) // the last database had no keys

	must(t, os.Rename(c.path("1.db.saved-1"), c.path("1.db")))
	c.start(1)
	c.wantValue(1, "n", 3)
	c.wantLog(1, resumed)
}

func TestOlderAndDeletedDatabasesAreRebuilt(t *testing.T) {
	c := startCluster(t, 1)
	c.increment("n", 1)
	older, err := os.ReadFile(c.path("1.db")) // the server is idle
	must(t, err)
	restartWithOlderCopy := func() {
		c.kill(1)
		must(t, os.WriteFile(c.path("1.db"), older, 0o600))
		c.start(1)
	}

	c.increment("n", 2)
	restartWithOlderCopy()
	c.wantValue(1, "n", 3)
	c.wantLog(1, resumed)

	c.increment("n", 2*snapshotEvery)
	waitFor(t, "a snapshot", func() bool { return c.status(1).SnapshotIndex > 0 })
	restartWithOlderCopy()
	c.wantValue(1, "n", 3+2*snapshotEvery)
	c.wantLog(1, string(machine.ResetOutdated))

	c.kill(1)
	must(t, os.Remove(c.path("1.db")))
	c.start(1)
	c.wantValue(1, "n", 3+2*snapshotEvery)
	c.wantLog(1, string(machine.ResetNoPosition))
	c.wantSaved(0)
}

func (c *cluster) wantSaved(count int) {
	c.t.Helper()
	if saved, _ := filepath.Glob(c.path("*.saved-*")); len(saved) != count {
		c.t.Fatalf("found %q, want %d saved databases", saved, count)
	}
}
