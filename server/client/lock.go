package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/timeutil"
)

// minLockTTL is the minimum TTL of a lock. A lock with a shorter TTL could not be renewed in time.
const minLockTTL = 100 * time.Millisecond

// ErrLockLost is wrapped by the error of a lock that was not renewed in time, or whose key was
// deleted or overwritten. Another client may hold it now.
var ErrLockLost = errors.New("client: the lock was lost")

// ErrUnlocked is the error of a lock after Unlock.
var ErrUnlocked = errors.New("client: the lock was released")

// Lock is a distributed lock that this client has acquired. It is implemented as a key with a TTL
// and a value that is unique to this acquisition. The client renews the key until Unlock is called.
// A Lock is safe for concurrent use.
type Lock struct {
	client      *Client
	key, holder string
	ttl         time.Duration
	token       raft.Index

	renewed atomic.Pointer[time.Time] // the send time of the last successful create or renewal
	// cancelled when the lock is no longer held; Err returns the cause
	held    context.Context
	end     context.CancelCauseFunc
	stopped chan struct{} // closed when the renewal goroutine has exited
	deleted atomic.Bool   // Unlock has succeeded
}

// Lock blocks until it has acquired the lock with the given key, or until ctx is cancelled.
// Cancelling ctx later does not release the lock. If the holder crashes, the lock expires after
// ttl, which must be at least 100 ms and should be several times the duration of an election. The
// lock is not fair: waiters acquire it in no particular order.
//
// If Lock returns an error, it may still have created the key. That key is not renewed, so it
// expires after ttl.
func (c *Client) Lock(ctx context.Context, key string, ttl time.Duration) (*Lock, error) {
	if ttl < minLockTTL {
		return nil, &RefusedError{Status: http.StatusBadRequest,
			Text: fmt.Sprintf("the TTL of a lock must be at least %v, but is %v", minLockTTL, ttl)}
	}
	waiting, cancel := c.bind(ctx)
	defer cancel()
	// Each attempt to create the key writes a different value, so that a key left by an attempt
	// whose response was lost is never mistaken for the lock. The client needs the response,
	// because the log index in it is the fencing token.
	prefix := uuid.NewString() + "/"
	var unknownErr error
	for n := 1; ; n++ {
		l := &Lock{client: c, key: key, holder: prefix + strconv.Itoa(n), ttl: ttl}
		at, err := l.acquire(ctx)
		var taken *ConditionError
		var unknown *UnknownError
		var other *ClusterError
		switch {
		case err == nil:
			l.start()
			return l, nil
		case errors.As(err, &taken) && strings.HasPrefix(string(taken.Value), prefix):
			// An earlier attempt with an unknown outcome was applied. Delete its key. If the delete
			// fails, the next iteration tries again.
			_ = c.deleteIf(ctx, key, string(taken.Value))
		case errors.As(err, &taken):
			if unknownErr = nil; taken.Found {
				c.awaitRelease(waiting, key, at.Index)
			}
		case isFinal(err) || errors.As(err, &other):
			return nil, orDoubt(unknownErr, err)
		default:
			if errors.As(err, &unknown) {
				unknownErr = err
			}
			timeutil.Sleep(waiting, pauseMost)
		}
		if err := c.ready(ctx); err != nil {
			return nil, c.interrupted(ctx, orDoubt(unknownErr, err))
		}
	}
}

// acquire creates the lock's key. If the response was slow, for example during a failover, the key
// may already have expired. In that case acquire renews the key to confirm that this client still
// holds the lock.
func (l *Lock) acquire(ctx context.Context) (Place, error) {
	sent := time.Now()
	at, err := l.client.CreateTTL(ctx, l.key, []byte(l.holder), l.ttl)
	if err != nil {
		return at, err
	}
	l.token = at.Index
	l.renewed.Store(&sent)
	for err == nil && time.Since(*l.renewed.Load()) > l.ttl/2 {
		at, err = l.renew(ctx)
	}
	return at, err
}

// awaitRelease watches a key that is known to exist at the log index given by held. It returns when
// the key is deleted or expires, when the watch fails, or when ctx is cancelled.
func (c *Client) awaitRelease(ctx context.Context, key string, held raft.Index) {
	for change, err := range c.Watch(ctx, WatchOptions{Key: key, From: held + 1}) {
		if err != nil {
			timeutil.Sleep(ctx, pauseMost) // if the error persists, the next create reports it
		}
		if err != nil || change.Kind != machine.ChangePut {
			return
		}
	}
}

// deleteIf deletes a key if it has the given value.
func (c *Client) deleteIf(ctx context.Context, key, value string) error {
	_, err := c.Write(ctx, machine.Write{Key: key, Delete: true, If: machine.IfEquals,
		Expect: value})
	return err
}

// renew restarts the TTL if the key still has this lock's value.
func (l *Lock) renew(ctx context.Context) (Place, error) {
	sent := time.Now()
	at, err := l.client.commitTTL(ctx, machine.Command{Op: machine.OpRenew, Key: l.key,
		Expect: l.holder}, l.ttl)
	if err == nil {
		l.renewed.Store(&sent)
	}
	return at, err
}

// remaining returns how much longer the lock is certain to be held without a renewal. It counts the
// TTL from the time when the last successful create or renewal was sent. That is conservative,
// because the leader starts the TTL later and extends it by the allowed clock drift. A tenth of the
// TTL is subtracted in case a timer fires late.
func (l *Lock) remaining() time.Duration {
	return l.ttl - l.ttl/10 - time.Since(*l.renewed.Load())
}

// start starts the goroutine that renews the lock until it is released or lost.
func (l *Lock) start() {
	l.held, l.end = context.WithCancelCause(l.client.life)
	l.stopped = make(chan struct{})
	go func() {
		defer close(l.stopped)
		for l.Err() == nil {
			l.renewInTime()
		}
	}()
}

// renewInTime sleeps until a third of the TTL has passed since the last renewal. It then tries to
// renew the lock until it succeeds or the lock is lost.
func (l *Lock) renewInTime() {
	ctx, cancel := context.WithTimeout(l.held, l.remaining())
	defer cancel()
	// l.Err marks the lock as lost once its TTL has run out. Call l.Err from a timer, so that the
	// Done channel is closed on time even while a renewal is blocked.
	defer time.AfterFunc(l.remaining(), func() { _ = l.Err() }).Stop()
	pause := l.ttl/3 - time.Since(*l.renewed.Load())
	for ; timeutil.Sleep(ctx, pause); pause = min(l.ttl/20, pauseMost) {
		_, err := l.renew(ctx)
		var taken *ConditionError
		if errors.As(err, &taken) {
			l.end(l.lost("was deleted or has another value"))
		}
		if err == nil {
			return
		}
	}
}

func (l *Lock) lost(why string) error {
	return fmt.Errorf("%w: the key %q %s", ErrLockLost, l.key, why)
}

// Token returns the fencing token, which is the log index of the entry that created the key. Every
// later holder of the lock has a greater token. A process can be paused at any time, even just
// after Err has returned nil. Therefore pass the token to the resource that the lock protects, and
// make that resource reject any token below the highest that it has seen.
func (l *Lock) Token() raft.Index { return l.token }

// Done returns a channel that is closed when the lock is no longer held. If renewals fail, the
// channel is closed before the cluster can expire the key, as measured by this process's monotonic
// clock.
func (l *Lock) Done() <-chan struct{} {
	_ = l.Err() // check the deadline: after a process pause the timer may be late
	return l.held.Done()
}

// Err returns nil while the lock is held. Afterwards the error matches ErrLockLost, ErrUnlocked or
// ErrClosed.
func (l *Lock) Err() error {
	if l.remaining() <= 0 {
		l.end(l.lost("could not be renewed within its TTL of " + l.ttl.String()))
	}
	return context.Cause(l.held)
}

// Unlock stops renewing the lock and deletes its key. If the key has expired or belongs to another
// holder, Unlock deletes nothing and returns an error that matches ErrLockLost. After any other
// error, the key expires with its TTL. After Unlock has succeeded, further calls do nothing.
func (l *Lock) Unlock(ctx context.Context) error {
	l.end(ErrUnlocked)
	<-l.stopped
	if l.deleted.Load() {
		return nil
	}
	err := l.client.deleteIf(ctx, l.key, l.holder)
	var taken *ConditionError
	if errors.As(err, &taken) {
		return l.lost("has expired, was deleted or has another value")
	}
	if err == nil {
		l.deleted.Store(true)
	}
	return err
}
