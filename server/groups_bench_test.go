//go:build unix

package server_test

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

// BenchmarkIdleGroups measures the resources that a server uses while all its groups are idle. Each
// group holds one key, and all three servers run in one process. The difference between the two
// runs is the cost of 100 groups.
func BenchmarkIdleGroups(b *testing.B) {
	for _, n := range []int{0, 100} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			names := make([]string, n)
			for i := range names {
				names[i] = fmt.Sprintf("group-%d", i)
			}
			c := newCluster(b, 3, func(cfg *server.Config) {
				cfg.Raft, cfg.Groups = raft.DefaultConfig(), names
			})
			c.leader()
			for _, name := range names {
				c.must(1, "PUT", "/v1/groups/"+name+"/kv/x", "1")
			}
			c.awaitQuiescent(n)
			const span = 5 * time.Second
			var used time.Duration
			for b.Loop() {
				before := cpuTime(b)
				time.Sleep(span)
				used += cpuTime(b) - before
			}
			runtime.GC()
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			servers := float64(len(c.servers))
			b.ReportMetric(100*used.Seconds()/span.Seconds()/float64(b.N)/servers, "%core/server")
			b.ReportMetric(float64(m.HeapInuse+m.StackInuse)/1e6/servers, "MB/server")
		})
	}
}

// cpuTime returns the CPU time that this process has used so far.
func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
