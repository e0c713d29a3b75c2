package server_test

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
)

func TestAnEmptyServerWarnsOnlyIfItsClusterIsNotNew(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for _, kind := range []string{store.KindFile, store.KindMemory} {
		// With two servers, the one that has lost its data votes before it receives an entry.
		for servers := 1; servers <= 3; servers++ {
			t.Run(fmt.Sprint(kind, servers), func(t *testing.T) {
				t.Parallel()
				warnings, all := &logLines{}, &logLines{}
				c := newCluster(t, servers, func(cfg *server.Config) {
					cfg.Store, cfg.New = kind, false
					cfg.Groups = []string{"orders"}
					cfg.Log = slog.New(slog.NewMultiHandler(slog.NewTextHandler(all, nil),
						slog.NewTextHandler(warnings, &slog.HandlerOptions{Level: slog.LevelWarn})))
				})
				for _, path := range []string{"/v1/kv/x", "/v1/groups/orders/kv/x"} {
					c.must(c.leader(), "PUT", path, "1")
					c.wantEverywhere(path, "1")
				}
				for _, s := range c.servers {
					c.until("no server is in doubt", func() bool { return !s.Status().Doubtful })
				}
				// A busy machine may cause warnings about slow disks or a missing leader.
				if warnings.has("in doubt") || warnings.has("empty") || warnings.has("without data") {
					t.Errorf("the first start logged %s", warnings.all)
				}
				if all.has("volume") {
					t.Errorf("the first start mentions a volume: %s", all.all)
				}
				if servers == 1 || t.Failed() {
					return
				}
				c.loseData(1)
				c.start(1)
				c.until("S1 warns of the loss, and reports its recovery", func() bool {
					return warnings.has("S1 started without data") &&
						warnings.has("S1 has caught up")
				})
				blamesDisk := all.has("directory") || all.has("volume") || all.has("older copy")
				if kind == store.KindMemory && blamesDisk {
					t.Errorf("the restart of a memory store is blamed on a disk: %s", all.all)
				}
			})
		}
	}
}
