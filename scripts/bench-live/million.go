//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

const (
	millionKeys      = 1_000_000
	millionValueSize = 84
	// millionBytes is the total size of the keys, which have 16 bytes each, and their values.
	millionBytes = millionKeys * (16 + millionValueSize)
	// overwriteTime is how long random keys are overwritten after the initial load.
	overwriteTime = 30 * time.Second
	// idleTime lets snapshots in progress finish before the restarts are measured.
	idleTime = 12 * time.Second
)

// million loads a million keys into Raftarium and then overwrites random ones. It records write
// throughput, write latency during snapshots, disk and memory use, and restart times. Where several
// servers or phases are measured, it records the worst value.
func (b *bench) million(ctx context.Context, c *cluster) error {
	add := func(figure string, v float64) { b.results.add(string(million), figure, ourName, v) }
	w := &snapshotWriter{cluster: c}
	defer w.pollSnapshots(ctx)()
	var rates [10]float64 // writes/s in each tenth of the load
	for part := range rates {
		start, n := time.Now(), millionKeys/len(rates)
		put := func(ctx context.Context, i int) error { return w.put(ctx, part*n+i) }
		if err := parallel(ctx, n, put); err != nil {
			return err
		}
		rates[part] = float64(n) / time.Since(start).Seconds()
		progress(string(million), ourName, rates[part], "writes/s")
	}
	add("writes/s, last tenth of the load to the first", rates[len(rates)-1]/rates[0])
	slowdown := w.takeSlowdown()
	disk, err := diskUse(c.dir)
	if err != nil {
		return err
	}
	add("disk of a server after the load, times the data", float64(disk)/clusterSize/millionBytes)

	l := startLoad(ctx, fillClients, func(ctx context.Context) error {
		return w.put(ctx, rand.IntN(millionKeys))
	})
	err = harness.Sleep(ctx, overwriteTime)
	if _, failed := l.finish(time.Time{}, time.Time{}); err != nil || len(failed) > 0 {
		return errors.Join(append(failed, err)...)
	}
	slowdown = max(slowdown, w.takeSlowdown())
	if slowdown > 0 {
		add("p99 during snapshots, times that of other writes", slowdown)
	}
	if err := harness.Sleep(ctx, idleTime); err != nil {
		return err
	}
	return measureRestarts(ctx, c, add)
}

// measureRestarts restarts each server after SIGTERM and after SIGKILL. It then restarts one server
// with an empty data directory, so that the server must receive a snapshot from the leader.
func measureRestarts(ctx context.Context, c *cluster, add func(figure string, v float64)) error {
	var peak uint64
	var slowest time.Duration
	for i, p := range c.servers {
		for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
			memory, err := p.Memory(harness.PeakRSS)
			_ = p.Stop(signal) // the exit status is not measured
			took, err2 := startUntilReady(ctx, c, i)
			if err := errors.Join(err, err2); err != nil {
				return err
			}
			peak, slowest = max(peak, memory), max(slowest, took)
		}
	}
	add("restart until clients are served, s", slowest.Seconds())

	_ = c.servers[0].Stop(syscall.SIGTERM)
	if err := os.RemoveAll(c.servers[0].data); err != nil {
		return err
	}
	took, err := startUntilReady(ctx, c, 0)
	if err != nil {
		return err
	}
	add("start without data until clients are served, s", took.Seconds())

	for _, p := range c.servers {
		memory, err := p.Memory(harness.PeakRSS)
		if err != nil {
			return err
		}
		peak = max(peak, memory)
	}
	add("peak memory of a server, times the data", float64(peak)/millionBytes)
	return nil
}

// startUntilReady starts a Raftarium server and returns the time until /readyz responds with 200.
func startUntilReady(ctx context.Context, c *cluster, server int) (time.Duration, error) {
	start := time.Now()
	if err := c.servers[server].Start(c.servers[server].command); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	client := http.Client{Timeout: statusTimeout}
	if err := harness.Poll(ctx, 5*time.Millisecond, func() bool {
		resp, err := client.Get("http://" + c.system.(*raftarium).addresses[server] + "/readyz")
		return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
	}); err != nil {
		return 0, errors.Join(fmt.Errorf("waiting for server %d to be ready: %w", server+1, err),
			c.servers[server].ExitError())
	}
	return time.Since(start), nil
}

// snapshotWriter writes keys and records the latencies in two groups: writes that overlapped with a
// snapshot on any server, and all other writes.
type snapshotWriter struct {
	cluster      *cluster
	lastSnapshot atomic.Int64 // Unix time in nanoseconds when a snapshot was last seen in progress

	mu                     sync.Mutex
	duringSnapshot, others []time.Duration
}

// pollSnapshots updates lastSnapshot in the background until stop is called. It detects a snapshot
// in progress by the temporary file that the server writes it to.
func (w *snapshotWriter) pollSnapshots(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wait sync.WaitGroup
	wait.Go(func() {
		for harness.Sleep(ctx, 2*time.Millisecond) == nil {
			for _, p := range w.cluster.servers {
				if _, err := os.Stat(filepath.Join(p.data, "snap", "own.tmp")); err == nil {
					w.lastSnapshot.Store(time.Now().UnixNano())
				}
			}
		}
	})
	return func() { cancel(); wait.Wait() }
}

var millionValue = slices.Repeat([]byte("v"), millionValueSize)

// put writes the i-th key. The index is hashed so that keys are not inserted in sorted order.
func (w *snapshotWriter) put(ctx context.Context, i int) error {
	key, start := fmt.Sprintf("key-%012d", uint64(i)*2654435761%1_000_000_000_039), time.Now()
	err := w.cluster.put(ctx, key, millionValue)
	took, group := time.Since(start), &w.others
	if w.lastSnapshot.Load() >= start.UnixNano() {
		group = &w.duringSnapshot
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	*group = append(*group, took)
	return err
}

// takeSlowdown returns the p99 latency during snapshots divided by the p99 of the other writes, or
// 0 if either group is empty. It clears both groups. No write may be in progress.
func (w *snapshotWriter) takeSlowdown() float64 {
	during, others := w.duringSnapshot, w.others
	w.duringSnapshot, w.others = nil, nil
	if len(others) == 0 {
		return 0
	}
	slices.Sort(during)
	slices.Sort(others)
	return float64(harness.Percentile(during, 0.99)) / float64(harness.Percentile(others, 0.99))
}
