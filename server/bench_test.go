package server_test

import (
	"context"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
)

// BenchmarkWrites measures committed writes of 256 bytes by 64 proposers at the leader of three
// servers in one process, on files with real syncs; with a hub that listens to all of them, and
// without. Of the time it tells which part the leader's store worked, and which it synced.
func BenchmarkWrites(b *testing.B) {
	for _, hubs := range []string{"alone", "watched"} {
		b.Run(hubs, func(b *testing.B) {
			c := newCluster(b, 3, func(cfg *server.Config) { cfg.Raft = raft.DefaultConfig() })
			leader := c.servers[c.leader()]
			if hubs == "watched" {
				for id := range c.members {
					s := c.stream(id)
					go func() {
						for {
							if _, _, err := s.conn.Read(s.ctx); err != nil {
								return
							}
						}
					}()
				}
			}
			command := machine.Command{Op: machine.OpPut, Key: "key",
				Value: strings.Repeat("v", 256)}.Encode()
			b.SetParallelism(32)
			start := time.Now()
			b.ResetTimer()
			b.RunParallel(func(pb *testing.PB) {
				for pb.Next() {
					if _, _, err := leader.Propose(context.Background(), command); err != nil {
						b.Error(err)
						return
					}
				}
			})
			took := time.Since(start).Seconds()
			b.ReportMetric(float64(b.N)/took, "writes/s")
			metrics := c.ask(c.leader(), "GET", "/metrics", "").body
			b.ReportMetric(100*sumOf(b, metrics, "write_seconds")/took, "%store")
			b.ReportMetric(100*sumOf(b, metrics, "fsync_seconds")/took, "%fsync")
		})
	}
}

// sumOf finds how many seconds a histogram has counted.
func sumOf(b *testing.B, metrics, name string) float64 {
	b.Helper()
	_, rest, _ := strings.Cut(metrics, "\nraftarium_"+name+"_sum ")
	line, _, _ := strings.Cut(rest, "\n")
	sum, err := strconv.ParseFloat(line, 64)
	if err != nil {
		b.Fatalf("%s is told as %q", name, line)
	}
	return sum
}

// BenchmarkLongLedger starts a server whose ledger has a million bodies of 1 KiB, and tells how long
// that takes, and how much memory it has then.
func BenchmarkLongLedger(b *testing.B) {
	const entries, batch, size = 1_000_000, 5_000, 1 << 10
	c := newCluster(b, 0, func(cfg *server.Config) { cfg.Machine = "ledger" })
	c.members[1] = "127.0.0.1:0"
	f, err := store.OpenFile(c.config(1).Dir, store.Identity{Cluster: c.uuid, Node: 1}, store.OS())
	if err != nil {
		b.Fatal(err)
	}
	es, body := make([]raft.Entry, batch), make([]byte, size)
	for i := range entries {
		es[i%batch] = raft.Entry{Index: raft.Index(i + 1), Term: 1, Pos: uint64(i * size), Data: body}
		if i%batch == batch-1 {
			if err := f.Write([]raft.Write{{Entries: es, Term: 1, HardState: true}}); err != nil {
				b.Fatal(err)
			}
		}
	}
	if err := f.Close(); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		start := time.Now()
		s := c.start(1)
		c.until("all is applied", func() bool { return s.Status().Applied > entries })
		b.ReportMetric(time.Since(start).Seconds(), "s/start")
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		b.ReportMetric(float64(m.HeapAlloc)/(1<<20), "MiB-in-memory")
		c.shutdown(1)
	}
}
