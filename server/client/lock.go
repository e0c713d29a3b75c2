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
)

// minLockTTL is the shortest TTL of a lock. A shorter one could not be renewed in time.
const minLockTTL = 100 * time.Millisecond

// ErrLockLost is wrapped by the error of a lock that was not renewed in time, or whose key was
// deleted or overwritten. Another client may hold it now.
var ErrLockLost = errors.New("client: the lock was lost")

// ErrUnlocked is the error of a lock after Unlock.
var ErrUnlocked = errors.New("client: the lock was released")

// Lock is a lock that this client holds. It is a key with a TTL, whose value is unique to this
// acquisition, and which the client renews until Unlock. It is safe for concurrent use.
type Lock struct {
	client      *Client
	key, holder string
	ttl         time.Duration
	token       raft.Index

	renewed atomic.Pointer[time.Time] // when the last acknowledged create or renewal was sent
	held    context.Context           // its cause is the result of Err
	end     context.CancelCauseFunc
	stopped chan struct{} // closed when the goroutine that renews has returned
	deleted atomic.Bool   // Unlock has succeeded
}

// Lock waits until it holds the lock with the given key, or until ctx ends. ctx has no effect on
// the lock afterwards. If the holder dies, the lock becomes free after the TTL, which must be at
// least 100 ms and should be several times as long as an election. Waiters are not served in order.
//
// After an error the key may have been created all the same. Nobody renews it, so it expires.
func (c *Client) Lock(ctx context.Context, key string, ttl time.Duration) (*Lock, error) {
	if ttl < minLockTTL {
		return nil, &RefusedError{Status: http.StatusBadRequest,
			Text: fmt.Sprintf("the TTL of a lock must be at least %v, but is %v", minLockTTL, ttl)}
	}
	waiting, cancel := c.bind(ctx)
	defer cancel()
	// Each create has a value of its own, so the token always is the index of an acknowledged one.
	prefix := uuid.NewString() + "/"
	var doubt error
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
			// An earlier create was applied after all. If this fails, the next round repeats it.
			_ = c.deleteIf(ctx, key, string(taken.Value))
		case errors.As(err, &taken):
			if doubt = nil; taken.Found {
				c.awaitRelease(waiting, key, at.Index)
			}
		case isFinal(err) || errors.As(err, &other):
			return nil, orDoubt(doubt, err)
		default:
			if errors.As(err, &unknown) {
				doubt = err
			}
			sleep(waiting, pauseMost)
		}
		if err := c.ready(ctx); err != nil {
			return nil, c.interrupted(ctx, orDoubt(doubt, err))
		}
	}
}

// acquire creates the key. If the acknowledgement took long, as during a failover, the key may have
// expired meanwhile, so acquire confirms with a renewal that it still holds the lock.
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

// awaitRelease returns when a key that existed at an index may have been deleted, or ctx has ended.
func (c *Client) awaitRelease(ctx context.Context, key string, held raft.Index) {
	for change, err := range c.Watch(ctx, WatchOptions{Key: key, From: held + 1}) {
		if err != nil {
			sleep(ctx, pauseMost) // the next create reports the error if it persists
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

// remaining returns how long the lock is still safe without another renewal. The leader starts the
// TTL after the request was sent, and adds the allowed clock drift. The last tenth of the TTL is
// left as a margin for a timer that fires late.
func (l *Lock) remaining() time.Duration {
	return l.ttl - l.ttl/10 - time.Since(*l.renewed.Load())
}

// start renews the lock in the background until it ends.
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

// renewInTime waits until a third of the TTL has passed, and then tries to renew the lock for as
// long as it is safe.
func (l *Lock) renewInTime() {
	ctx, cancel := context.WithTimeout(l.held, l.remaining())
	defer cancel()
	// Done must not wait for the request that is under way to return.
	defer time.AfterFunc(l.remaining(), func() { _ = l.Err() }).Stop()
	pause := l.ttl/3 - time.Since(*l.renewed.Load())
	for ; sleep(ctx, pause); pause = min(l.ttl/20, pauseMost) {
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

// Token returns the fencing token: the index of the entry that created the key. Each later holder
// of the lock has a greater one. A process can be paused at any time, even just after it has called
// Err, so pass the token to the resource that the lock protects, and let it reject smaller ones.
func (l *Lock) Token() raft.Index { return l.token }

// Done returns a channel that is closed when the lock is no longer held. If renewals fail, that
// happens before the cluster can expire the key, as measured by this process's monotonic clock.
func (l *Lock) Done() <-chan struct{} {
	_ = l.Err() // after a pause of the process, the timer may not have fired yet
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

// Unlock stops the renewals and deletes the key, unless it belongs to another holder by now. In
// that case, or if the key has expired, the error matches ErrLockLost. After any other error the
// key expires with its TTL. Calling Unlock again after it has succeeded does nothing.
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
