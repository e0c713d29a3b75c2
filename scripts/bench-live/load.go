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
)

const (
	// warmUp is how long a load runs before measurement starts, so that connection setup is
	// excluded.
	warmUp = 300 * time.Millisecond
	// operationTimeout is the time after which an operation counts as failed.
	operationTimeout = 10 * time.Second
	// retryBackoff is how long a client waits after a failed operation.
	retryBackoff = time.Millisecond
)

// sample records one successful operation.
type sample struct {
	at   time.Duration // completion time, relative to the start of the load
	took time.Duration
}

// load is a closed-loop workload: each client starts its next operation when the previous one has
// completed.
type load struct {
	start time.Time
	stop  atomic.Bool
	wait  sync.WaitGroup

	mu      sync.Mutex
	samples []sample
	failed  []error
}

// startLoad starts clients goroutines, each of which calls operation in a loop until finish is
// called.
func startLoad(ctx context.Context, clients int, operation func(context.Context) error) *load {
	l := &load{start: time.Now()}
	for range clients {
		l.wait.Go(func() { l.run(ctx, operation) })
	}
	return l
}

func (l *load) run(ctx context.Context, operation func(context.Context) error) {
	var own []sample
	var failed []error
	var w watchdog
	defer w.end()
	for !l.stop.Load() && ctx.Err() == nil {
		start := time.Now()
		if err := operation(w.next(ctx)); err != nil {
			failed = append(failed, err)
			time.Sleep(retryBackoff)
			continue
		}
		now := time.Now()
		own = append(own, sample{now.Sub(l.start), now.Sub(start)})
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.samples = append(l.samples, own...)
	l.failed = append(l.failed, failed...)
}

// watchdog enforces operationTimeout for the operations of one client. It reuses one context and
// timer until a timeout occurs, because allocating them for every operation would distort the
// measurement.
type watchdog struct {
	ctx    context.Context
	cancel context.CancelFunc
	timer  *time.Timer
}

// next restarts the timeout and returns the context for the next operation.
func (w *watchdog) next(parent context.Context) context.Context {
	if w.ctx != nil && w.timer.Reset(operationTimeout) {
		return w.ctx
	}
	w.end()
	w.ctx, w.cancel = context.WithCancel(parent)
	w.timer = time.AfterFunc(operationTimeout, w.cancel)
	return w.ctx
}

func (w *watchdog) end() {
	if w.ctx != nil {
		w.timer.Stop()
		w.cancel()
	}
}

// finish stops the load and waits for operations in flight. It returns the sorted latencies of the
// operations that completed between from and to, and all errors.
func (l *load) finish(from, to time.Time) (times []time.Duration, failed []error) {
	l.stop.Store(true)
	l.wait.Wait()
	for _, d := range l.samples {
		if d.at > from.Sub(l.start) && d.at <= to.Sub(l.start) {
			times = append(times, d.took)
		}
	}
	slices.Sort(times)
	return times, l.failed
}

// operation returns a function that writes or reads one random key, depending on k.
func (b *bench) operation(k kind, s system) func(context.Context) error {
	if k == writes {
		return func(ctx context.Context) error {
			return s.put(ctx, key(rand.IntN(b.opt.keys)), value())
		}
	}
	return func(ctx context.Context) error {
		name := key(rand.IntN(b.opt.keys))
		v, err := s.get(ctx, name)
		if err == nil && len(v) != valueSize {
			return fmt.Errorf("%s has a value of %d bytes, not %d", name, len(v), valueSize)
		}
		return err
	}
}

func key(i int) string { return fmt.Sprintf("key-%07d", i) }

// value returns valueSize random bytes. They are random so that compression has no effect.
func value() []byte {
	v := make([]byte, 0, valueSize)
	for len(v) < valueSize {
		v = binary.LittleEndian.AppendUint64(v, rand.Uint64())
	}
	return v
}

// fill performs the given number of writes, cycling through the keys in order.
func (b *bench) fill(ctx context.Context, s system, number int) error {
	return parallel(ctx, number, func(ctx context.Context, i int) error {
		name := key(i % b.opt.keys)
		if err := s.put(ctx, name, value()); err != nil {
			return fmt.Errorf("writing %s: %w", name, err)
		}
		return nil
	})
}

// parallel calls write for each i in [0, number) from fillClients goroutines. It stops at the first
// error and returns it.
func parallel(ctx context.Context, number int, write func(ctx context.Context, i int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var next atomic.Int64
	var wait sync.WaitGroup
	for range fillClients {
		wait.Go(func() {
			var w watchdog
			defer w.end()
			for ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= number {
					return
				}
				if err := write(w.next(ctx), i); err != nil {
					cancel(err)
				}
			}
		})
	}
	wait.Wait()
	return context.Cause(ctx)
}
