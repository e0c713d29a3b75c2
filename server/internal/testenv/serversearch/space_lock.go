package serversearch

// This file checks that renewals do not wait behind writes that wait for disk space.

import (
	"context"
	"time"
)

const (
	// slowSnapshotTime is how long a slow snapshot takes for each MiB. Writes that wait for such a
	// snapshot usually wait for longer than lockTTL.
	slowSnapshotTime = 250 * time.Millisecond
	slowPeriod       = 15 * time.Second
)

// holdLock acquires a lock in a key-value group, and fails the run if the lock is lost. In two of
// three calls it also injects slow snapshots. The returned function ends the check and the delay.
func (s *spaceRun) holdLock() (release func()) {
	g := pick(s.random, s.data...)
	if g.machine != kvMachine || !s.mustAcceptWrites() {
		return func() {}
	}

	holder := s.newClient(g.name)
	ctx, cancel := context.WithTimeout(context.Background(), settleTime)
	defer cancel()
	lock, err := holder.Lock(ctx, "lock", lockTTL)
	if err != nil {
		s.failf(writesGoOn, "acquiring a lock in %s: %v; %s", g.name, err, s.describe())
		return func() { holder.Close() }
	}

	s.slowSnapshots.Store(!oneIn(s.random, 3))
	s.actionf("hold a lock in %s; slow snapshots: %v", g.name, s.slowSnapshots.Load())
	speedUp := time.AfterFunc(slowPeriod, func() { s.slowSnapshots.Store(false) })

	watcher := newTasks()
	watcher.Go(func() {
		select {
		case <-watcher.ctx.Done():
			s.count(spacePrefix+"locks kept", 1)
		case <-lock.Done():
			if s.mustAcceptWrites() {
				s.failf(locksLast, "in %s: %v; %s", g.name, lock.Err(), s.describe())
			}
		}
	})

	return func() {
		watcher.stop()
		speedUp.Stop()
		s.slowSnapshots.Store(false)
		holder.Close() // the key expires
	}
}
