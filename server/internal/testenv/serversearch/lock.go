package serversearch

// This file checks that a lock has one holder at a time, and that its fencing tokens increase.

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/server/client"
)

const lockTTL = 3 * time.Second

func (w *workload) contendForLock(ctx context.Context, r *rand.Rand) {
	for timeutil.Sleep(ctx, upTo(r, lockTTL)) {
		w.untilOutage(ctx, func(ctx context.Context) { w.holdLock(ctx, upTo(r, 2*lockTTL)) })
	}
}

func (w *workload) holdLock(ctx context.Context, duration time.Duration) {
	lock, err := w.client.Load().Lock(ctx, "lock", lockTTL)
	if err != nil {
		return
	}
	w.checkLock(lock)
	timeutil.Sleep(ctx, duration)
	err = lock.Unlock(ctx)
	w.cluster.logf("%s: unlock %d: %v", w.group, lock.Token(), err)
}

func (w *workload) checkLock(lock *client.Lock) {
	c := w.cluster
	c.logf("%s: lock %d", w.group, lock.Token())
	c.count("locks", 1)
	w.mu.Lock()
	defer w.mu.Unlock()
	if previous := w.lock; previous != nil &&
		(previous.Err() == nil || previous.Token() >= lock.Token()) {
		c.failf(safe, "group %s: a lock was acquired with the token %d, after one with the token "+
			"%d and the error %v", w.group, lock.Token(), previous.Token(), previous.Err())
	}
	w.lock = lock
}
