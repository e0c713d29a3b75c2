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
)

const (
	// watcherCount is the number of watchers. Each has a client and a connection of its own.
	watcherCount = 100
	// maxBacklog is how many writes the watchers may be behind before the writers pause. The
	// throughput is therefore one that the watchers sustain, too.
	maxBacklog = 256
)

// watchers are the watchers of one measurement. Each write carries the time at which it was sent.
type watchers struct {
	fanout int64 // the number of watchers that receive each write
	begun  time.Time
	cancel context.CancelCauseFunc
	ctx    context.Context // its cause is the error of the first watcher that has failed
	wait   sync.WaitGroup

	acknowledged, received atomic.Int64
	arrivals               [watcherCount][]done
}

// watchedPrefix returns the prefix of the i-th hundredth of the keys.
func watchedPrefix(i int) string { return fmt.Sprintf("watched/%02d/", i) }

// startWatchers returns when all watchers are registered. In a fanout case each of them watches all
// keys, and otherwise its own hundredth.
func startWatchers(ctx context.Context, k kind, s system, leader int) (*watchers, error) {
	w := &watchers{fanout: 1, begun: time.Now()}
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
				now := time.Since(w.begun)
				sent := time.Duration(binary.LittleEndian.Uint64(value))
				w.arrivals[i] = append(w.arrivals[i], done{now, now - sent})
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

// backlog returns how many changes have not arrived yet.
func (w *watchers) backlog() int64 { return w.acknowledged.Load()*w.fanout - w.received.Load() }

// write returns the operation of the writers.
func (w *watchers) write(s system, keys int) func(context.Context) error {
	return func(ctx context.Context) error {
		for w.backlog() > maxBacklog*w.fanout && w.ctx.Err() == nil {
			if err := pause(ctx, time.Millisecond); err != nil {
				return err
			}
		}
		i, v := rand.IntN(keys), value()
		binary.LittleEndian.PutUint64(v, uint64(time.Since(w.begun)))
		err := s.put(ctx, watchedPrefix(i%watcherCount)+key(i), v)
		if err == nil {
			w.acknowledged.Add(1)
		}
		return err
	}
}

// finish waits until every acknowledged write has arrived, and stops the watchers. It returns the
// sorted delays of the changes that arrived during a measurement.
func (w *watchers) finish(used usage) (delays []time.Duration, err error) {
	ctx, cancel := context.WithTimeout(w.ctx, patience)
	defer cancel()
	for w.backlog() > 0 {
		if pause(ctx, time.Millisecond) != nil {
			return nil, fmt.Errorf("%d changes did not arrive: %w", w.backlog(), context.Cause(ctx))
		}
	}
	w.stop()
	end := used.at.Sub(w.begun)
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
