package groups

import (
	"context"
	"errors"
	"sync"
)

// Drain makes all groups reject new requests.
func (s *Set) Drain() {
	for _, g := range s.all() {
		g.api.Drain()
	}
}

// Idle reports whether no group has a request in progress.
func (s *Set) Idle() bool {
	for _, g := range s.all() {
		if !g.api.Idle() {
			return false
		}
	}
	return true
}

// HandOver transfers the leadership of every group that this server leads to another server. The
// first group continues to serve the program's requests, and the others step down for good.
func (s *Set) HandOver(ctx context.Context) {
	s.parallel(func(g *group) {
		g.node.HandOver(ctx)
		if g != s.first {
			g.node.StepDown(ctx)
		}
	})
}

// StepDown makes this server give up the leadership of every group for good, by a transfer if
// possible.
func (s *Set) StepDown(ctx context.Context) { s.parallel(func(g *group) { g.node.StepDown(ctx) }) }

// Stop stops the event loops of all groups. ctx limits only the wait for their pending work.
func (s *Set) Stop(ctx context.Context) { s.parallel(func(g *group) { g.node.Stop(ctx) }) }

// Halt makes the event loops of all groups exit, and does not wait for that.
func (s *Set) Halt() {
	for _, g := range s.all() {
		g.node.Halt()
	}
}

// AwaitStreams waits until the event streams of all groups have sent their last event.
func (s *Set) AwaitStreams() { s.parallel(func(g *group) { g.node.Recorder.Streams.Wait() }) }

// Flush waits for the pending disk writes and snapshots of all groups.
func (s *Set) Flush() { s.parallel(func(g *group) { g.node.Flush() }) }

// Close closes the stores of all groups, each after the last call to it has returned. The first
// group's store is closed last, because it holds the lock on the data directory that contains the
// others.
func (s *Set) Close() error {
	var errs []error
	for _, g := range append(s.all()[1:], s.first) {
		g.node.CloseStoreAccess()
		errs = append(errs, g.closeStore(g.node.Store))
	}
	return errors.Join(errs...)
}

// parallel calls step for all groups concurrently, and waits for the calls to return.
func (s *Set) parallel(step func(*group)) {
	var wg sync.WaitGroup
	for _, g := range s.all()[1:] {
		wg.Go(func() { step(g) })
	}
	step(s.first)
	wg.Wait()
}
