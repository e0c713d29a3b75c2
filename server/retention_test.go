package server_test

import (
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

// The server restarts every 25 minutes on a fake clock, and retains entries for one hour.
func TestAgesOfLedgerEntriesSurviveRestarts(t *testing.T) {
	testenv.SkipIfShort(t, "takes several seconds")
	t.Parallel()
	for name, damaged := range map[string]bool{"intact": false, "damaged": true} {
		t.Run(name, func(t *testing.T) {
			var ahead atomic.Int64
			var dir string
			c := newCluster(t, 1, func(cfg *server.Config) {
				cfg.Machine, cfg.RetainAge, dir = "ledger", time.Hour, cfg.Dir
				start := time.Now()
				cfg.Clock = func() raft.Time {
					return raft.Time(start.Add(time.Since(start)).UnixMicro() + ahead.Load())
				}
			})
			restart := func(meanwhile func()) {
				c.shutdown(1)
				meanwhile()
				c.start(1)
				c.must(1, "POST", "/v1/ledger", "new")
			}
			later := func() { ahead.Add((25 * time.Minute).Microseconds()) }
			c.must(1, "POST", "/v1/ledger", "old")
			restart(later) // the age of the entry "old" has now been persisted
			restart(later)
			if damaged {
				restart(func() {
					if err := os.WriteFile(filepath.Join(dir, "ages"), []byte("[{"), 0o600); err != nil {
						t.Fatal(err)
					}
				})
				restart(later)
			}
			restart(later)
			if a := c.must(1, "GET", "/v1/ledger/at/0/3", ""); a.body != "old" {
				t.Fatalf("a body whose recorded age is 50 minutes reads %q", a.body)
			}
			restart(later)
			c.until("the old body is gone", func() bool { return c.servers[1].Status().Base.Pos >= 3 })
		})
	}
}
