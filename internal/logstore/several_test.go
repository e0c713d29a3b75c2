package logstore_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
)

// BenchmarkSeveralLogs writes to several stores on one disk concurrently, with one fsync per entry,
// like a server with several Raft groups.
func BenchmarkSeveralLogs(b *testing.B) {
	for _, n := range []int{1, 2, 4, 8} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			logs := make([]*logstore.File, n)
			for i := range logs {
				logs[i] = onDisk(b)
			}
			b.ResetTimer()
			var all sync.WaitGroup
			for k, log := range logs {
				all.Go(func() {
					data := make([]byte, 256)
					for i := range (b.N + n - 1 - k) / n {
						w := raft.Write{ID: raft.WriteID(i + 1), Entries: []raft.Entry{{Term: 1,
							Index: raft.Index(i + 1), Pos: uint64(i * len(data)), Data: data}}}
						if err := log.Write([]raft.Write{w}); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			all.Wait()
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "syncs/s")
		})
	}
}
