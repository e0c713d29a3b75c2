//go:build linux

package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

const (
	// watcherCount is the number of watchers. Each uses its own client and connection.
	watcherCount = 100
	// maxBacklog is the number of writes by which the watchers may lag before the writers pause.
	// This backpressure ensures that the reported throughput is one that the watchers can sustain.
	maxBacklog = 256
)

// watchers measures the delay from a write to its delivery by a watch. Each written value contains
// its send time.
type watchers struct {
	fanout int64 // the number of watchers that receive each write
	start  time.Time
	cancel context.CancelCauseFunc
	ctx    context.Context // cancelled with the first watcher error as its cause
	wait   sync.WaitGroup

	acknowledged, received atomic.Int64
	arrivals               [watcherCount][]sample
}

// watchedPrefix returns the key prefix assigned to watcher i.
func watchedPrefix(i int) string { return fmt.Sprintf("watched/%02d/", i) }

// startWatchers starts the watchers and returns once all are registered. In a fanout case every
// watcher watches all keys; otherwise each watches only its own prefix.
func startWatchers(ctx context.Context, k kind, s system, leader int) (*watchers, error) {
	w := &watchers{fanout: 1, start: time.Now()}
	w.ctx, w.cancel = context.WithCancelCause(ctx)
	for i := range watcherCount {
		prefix := watchedPrefix(i)
		if k == fanout {
			prefix, w.fanout = "watched/", watcherCount
		}
		follow, err := s.watch(w.ctx, leader, prefix)
		if err != nil {
			w.stop()
			return nil, fmt.Errorf("starting a watcher: %w", err)
		}
		w.wait.Go(func() {
			w.cancel(follow(func(value []byte) {
				now := time.Since(w.start)
				sent := time.Duration(binary.LittleEndian.Uint64(value))
				w.arrivals[i] = append(w.arrivals[i], sample{now, now - sent})
				w.received.Add(1)
			}))
		})
	}
	return w, nil
}

func (w *watchers) stop() {
	w.cancel(nil)
	w.wait.Wait()
}

// backlog returns the number of watch events that are expected but not yet delivered.
func (w *watchers) backlog() int64 { return w.acknowledged.Load()*w.fanout - w.received.Load() }

// write returns a load operation that writes a timestamped value to a random watched key.
func (w *watchers) write(s system, keys int) func(context.Context) error {
	return func(ctx context.Context) error {
		for w.backlog() > maxBacklog*w.fanout && w.ctx.Err() == nil {
			if err := harness.Sleep(ctx, time.Millisecond); err != nil {
				return err
			}
		}
		i, v := rand.IntN(keys), value()
		binary.LittleEndian.PutUint64(v, uint64(time.Since(w.start)))
		err := s.put(ctx, watchedPrefix(i%watcherCount)+key(i), v)
		if err == nil {
			w.acknowledged.Add(1)
		}
		return err
	}
}

// finish waits until every acknowledged write has been delivered, and stops the watchers. It
// returns the sorted delays of the events that arrived during the measurement interval, which has
// the length used.length and ends at used.at.
func (w *watchers) finish(used usage) (delays []time.Duration, err error) {
	ctx, cancel := context.WithTimeout(w.ctx, operationTimeout)
	defer cancel()
	if harness.Poll(ctx, time.Millisecond, func() bool { return w.backlog() <= 0 }) != nil {
		return nil, fmt.Errorf("%d changes did not arrive: %w", w.backlog(), context.Cause(ctx))
	}
	w.stop()
	end := used.at.Sub(w.start)
	for _, arrivals := range w.arrivals {
		for _, a := range arrivals {
			if a.at > end-used.length && a.at <= end {
				delays = append(delays, a.took)
			}
		}
	}
	slices.Sort(delays)
	return delays, nil
}
