package sim

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// storeRun runs a seed with many faults and a session table that is too small for the clients.
func storeRun(t *testing.T, seed uint64, guards bool) (c *Cluster, violations []string) {
	cfg := DefaultConfig()
	cfg.Seed, cfg.Nodes, cfg.Clients, cfg.Think = seed, 3, 4, 40*raft.Millisecond
	cfg.MaxSessions, cfg.KeyTTL, cfg.WatchHistory = 2, 100*raft.Millisecond, 2000
	cfg.SnapshotEvery = 5 // a restart then loses the tombstones
	cfg.Nemesis = Nemesis{Every: 200 * raft.Millisecond, Until: 10 * raft.Second, Crash: 1, Restart: 4}
	c = start(t, cfg)
	c.audit.unguarded = !guards
	for _, ev := range runTo(t, c, 10*raft.Second) {
		if v, ok := ev.Body.(trace.Violation); ok {
			violations = append(violations, v.Check)
		}
	}
	return c, violations
}

func TestGuardsPreventWhatTheAuditFindsWithoutThem(t *testing.T) {
	testenv.Slow(t)
	for seed := uint64(1); seed <= 200; seed++ {
		c, violations := storeRun(t, seed, true)
		if len(violations) > 0 {
			t.Fatalf("seed %d: %q", seed, violations)
		}
		if _, violations = storeRun(t, seed, false); len(violations) == 0 {
			continue
		}
		if violations[0] != checkAppliedOnce {
			t.Errorf("seed %d without guards: %q", seed, violations)
		}
		expired := 0
		for _, e := range c.audit.changes {
			if e.value == "" {
				expired++
			}
		}
		if expired == 0 || c.audit.watcher.next == 0 {
			t.Errorf("seed %d: %d keys expired, and the watcher read %d changes", seed, expired,
				c.audit.watcher.next)
		}
		t.Logf("seed %d", seed)
		return
	}
	t.Error("without guards, no write was applied twice")
}
