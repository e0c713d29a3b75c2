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
	// warmUp is how long a load runs before it is measured: connections are made then.
	warmUp = 300 * time.Millisecond
	// patience is how long one operation may take until it counts as failed.
	patience = 10 * time.Second
	// retryPause is how long a client waits after a failure.
	retryPause = time.Millisecond
)

// done is an operation that succeeded.
type done struct {
	at   time.Duration // since the load began
	took time.Duration
}

// load is many clients that do one operation after the other.
type load struct {
	begun time.Time
	stop  atomic.Bool
	wait  sync.WaitGroup

	mu     sync.Mutex
	done   []done
	failed []error
}

// startLoad starts clients that call an operation until finish is called.
func startLoad(ctx context.Context, clients int, operation func(context.Context) error) *load {
	l := &load{begun: time.Now()}
	for range clients {
		l.wait.Go(func() { l.run(ctx, operation) })
	}
	return l
}

func (l *load) run(ctx context.Context, operation func(context.Context) error) {
	var own []done
	var failed []error
	var w watch
	defer w.end()
	for !l.stop.Load() && ctx.Err() == nil {
		begun := time.Now()
		if err := operation(w.next(ctx)); err != nil {
			failed = append(failed, err)
			time.Sleep(retryPause)
			continue
		}
		now := time.Now()
		own = append(own, done{now.Sub(l.begun), now.Sub(begun)})
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.done = append(l.done, own...)
	l.failed = append(l.failed, failed...)
}

// watch bounds the time of each operation of a client. All of them have the same context and timer
// while none takes too long: new ones for each would take more time than some operations do.
type watch struct {
	ctx    context.Context
	cancel context.CancelFunc
	timer  *time.Timer
}

// next returns the context of the next operation.
func (w *watch) next(parent context.Context) context.Context {
	if w.ctx != nil && w.timer.Reset(patience) {
		return w.ctx
	}
	w.end()
	w.ctx, w.cancel = context.WithCancel(parent)
	w.timer = time.AfterFunc(patience, w.cancel)
	return w.ctx
}

func (w *watch) end() {
	if w.ctx != nil {
		w.timer.Stop()
		w.cancel()
	}
}

// finish lets all clients finish their operations. It returns the times of those that ended between
// two moments, sorted, and all errors.
func (l *load) finish(from, to time.Time) (times []time.Duration, failed []error) {
	l.stop.Store(true)
	l.wait.Wait()
	for _, d := range l.done {
		if d.at > from.Sub(l.begun) && d.at <= to.Sub(l.begun) {
			times = append(times, d.took)
		}
	}
	slices.Sort(times)
	return times, l.failed
}

// operation returns what the clients of a case do: they write or read a random key.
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

// value returns a new value. It is random, so that it cannot be compressed.
func value() []byte {
	v := make([]byte, 0, valueSize)
	for len(v) < valueSize {
		v = binary.LittleEndian.AppendUint64(v, rand.Uint64())
	}
	return v
}

// fill writes a number of values: each key once, and then from the first one on.
func (b *bench) fill(ctx context.Context, s system, number int) error {
	return parallel(ctx, number, func(ctx context.Context, i int) error {
		name := key(i % b.opt.keys)
		if err := s.put(ctx, name, value()); err != nil {
			return fmt.Errorf("writing %s: %w", name, err)
		}
		return nil
	})
}

// parallel calls write for each i below number, from fillClients goroutines, until one call fails.
func parallel(ctx context.Context, number int, write func(ctx context.Context, i int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var begun atomic.Int64
	var wait sync.WaitGroup
	for range fillClients {
		wait.Go(func() {
			var w watch
			defer w.end()
			for ctx.Err() == nil {
				i := int(begun.Add(1)) - 1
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
