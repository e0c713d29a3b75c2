package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/ttl"
)

const (
	// minLockTTL is the minimum TTL of a lock. A lock with a shorter TTL could not be renewed in
	// time.
	minLockTTL = 100 * time.Millisecond
	// maxSlowWrites is the number of writes that take more than half of the TTL after which Lock
	// fails. A failover causes one such write.
	maxSlowWrites = 3
	// maxUnconfirmed is the number of consecutive attempts without a usable response after which
	// Lock fails. An outage causes one such attempt, however long it lasts.
	maxUnconfirmed = 3
	// lockCleanupTimeout is how long Lock may continue after its context was cancelled, in order to
	// delete a key that it may have created.
	lockCleanupTimeout = 2 * time.Second
)

// Lock blocks until it has acquired the lock with the given key, or until ctx is cancelled.
// Cancelling ctx later does not release the lock. If the holder crashes, the lock expires after
// ttl, which must be at least 100 ms and should be several times the duration of an election. The
// lock is not fair: waiters acquire it in no particular order.
//
// Lock returns a *RefusedError if writes repeatedly take more than half of ttl, because it could
// not keep such a lock.
//
// Before Lock returns an error, it deletes any key that it has created. That can take up to two
// seconds after ctx is cancelled. If the delete fails or the client is closed, the error is an
// *UnknownError, and the key expires after ttl.
func (c *Client) Lock(ctx context.Context, key string, ttl time.Duration) (*Lock, error) {
	return c.lock(ctx, key, ttl, true)
}

// TryLock is like Lock, but returns a *ConditionError instead of waiting if the key exists.
func (c *Client) TryLock(ctx context.Context, key string, ttl time.Duration) (*Lock, error) {
	return c.lock(ctx, key, ttl, false)
}

// acquisition is the state of one call of Lock or TryLock.
type acquisition struct {
	client *Client
	key    string
	ttl    time.Duration
	// All creates and deletes use one session. The cluster rejects a request that is older than the
	// session's latest one, so a delayed create cannot take effect after the delete that undoes it.
	session *session
	// pending is the latest attempt, for as long as the key may have that attempt's value.
	pending     *Lock
	slow        int // successful writes that took more than half of the TTL
	unconfirmed int // consecutive attempts that had to be undone
}

func (c *Client) lock(ctx context.Context, key string, d time.Duration, wait bool) (*Lock, error) {
	if d < minLockTTL {
		return nil, &RefusedError{Status: http.StatusBadRequest,
			Text: fmt.Sprintf("the TTL of a lock must be at least %v, but is %v", minLockTTL, d)}
	}
	a := &acquisition{client: c, key: key, ttl: d, session: c.sessions.take()}
	defer c.sessions.give(a.session)
	if err := a.run(ctx, wait); err != nil {
		return nil, a.abandon(ctx, err)
	}
	a.pending.start()
	return a.pending, nil
}

// run makes attempts until a.pending holds the lock, or until an error is final.
func (a *acquisition) run(ctx context.Context, wait bool) error {
	c := a.client
	waiting, cancel := c.bind(ctx)
	defer cancel()
	for {
		at, err := a.attempt(ctx)
		var taken *ConditionError
		switch {
		case err == nil:
			return nil
		case errors.As(err, &taken) && !taken.Found: // our key expired before it was confirmed
		case errors.As(err, &taken) && wait:
			c.awaitRelease(waiting, a.key, at.Index)
		case isFinal(err) || errors.As(err, new(*ClusterError)):
			return err
		default:
			timeutil.Sleep(waiting, pauseMost)
		}
		if stopped := c.ready(ctx); stopped != nil {
			if taken != nil {
				err = stopped
			}
			return c.interrupted(ctx, err)
		}
	}
}

// attempt deletes the key that the previous attempt may have left, and creates a new one. It cannot
// keep the old key, because the fencing token is in the response to the create.
func (a *acquisition) attempt(ctx context.Context) (Place, error) {
	if err := a.deletePending(ctx); err != nil {
		return Place{}, err
	}
	if a.unconfirmed >= maxUnconfirmed {
		return Place{}, a.giveUp("the cluster did not confirm %d attempts to create the key; "+
			"check the connection to it", a.unconfirmed)
	}
	if err := a.checkSpeed(); err != nil {
		return Place{}, err
	}

	l := &Lock{client: a.client, key: a.key, holder: uuid.NewString(), ttl: a.ttl}
	if label := a.client.opt.LockLabel; label != "" {
		l.holder += " " + label
	}

	at, err := a.create(ctx, l)
	if err == nil || errors.As(err, new(*UnknownError)) {
		a.pending = l
	}

	// After a slow response, for example during a failover, the key may already have expired. A
	// renewal confirms that it has not.
	for err == nil && time.Since(*l.renewed.Load()) > a.ttl/2 {
		a.slow++
		if err = a.checkSpeed(); err == nil {
			at, err = l.renew(ctx)
		}
	}

	if errors.As(err, new(*ConditionError)) {
		a.pending, a.unconfirmed = nil, 0
	}
	return at, err
}

func (a *acquisition) checkSpeed() error {
	if a.slow < maxSlowWrites {
		return nil
	}
	return a.giveUp("the TTL of %v is too short for this connection: %d writes each took more "+
		"than half of it; use a longer TTL", a.ttl, a.slow)
}

// giveUp returns an error that run treats as final.
func (a *acquisition) giveUp(format string, args ...any) error {
	return &RefusedError{Status: http.StatusRequestTimeout, Text: fmt.Sprintf(format, args...)}
}

// create writes the key of l if it does not exist, and records the fencing token in l.
func (a *acquisition) create(ctx context.Context, l *Lock) (Place, error) {
	lifetime, err := ttl.Of(a.ttl)
	if err != nil {
		return Place{}, &RefusedError{Status: http.StatusBadRequest, Text: err.Error()}
	}
	sent := time.Now()
	at, err := a.client.commitIn(ctx, a.session, func(s *session) []byte {
		return machine.Command{Op: machine.OpCreate, Key: a.key, Value: l.holder, TTL: lifetime,
			Session: s.id, Seq: s.seq}.Encode()
	}, machine.Write{Key: a.key})
	l.token = at.Index
	l.renewed.Store(&sent)
	return at, err
}

// deletePending ensures that the key does not have the value of the pending attempt, if there is
// one, and never will.
func (a *acquisition) deletePending(ctx context.Context) error {
	if a.pending == nil {
		return nil
	}
	writes := []machine.Write{a.pending.deletion()}
	_, err := a.client.commitIn(ctx, a.session, func(s *session) []byte {
		return machine.Batch{Writes: writes, Session: s.id, Seq: s.seq}.Encode()
	}, writes...)
	if err != nil && !errors.As(err, new(*ConditionError)) {
		return err
	}
	a.pending = nil
	a.unconfirmed++
	return nil
}

// abandon deletes the pending key after run has failed with cause, and returns the error for the
// caller.
func (a *acquisition) abandon(ctx context.Context, cause error) error {
	if a.pending == nil {
		return cause
	}
	cleanup, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(lockCleanupTimeout, cancel) })()
	unknown, wasUnknown := errors.AsType[*UnknownError](cause)
	if wasUnknown {
		cause = unknown.Err
	}
	switch {
	case a.deletePending(cleanup) != nil:
		return &UnknownError{fmt.Errorf("the key %q may exist until its TTL of %v has passed: %w",
			a.key, a.ttl, asReason(cause))}
	case wasUnknown: // the delete has settled the outcome
		return &RefusedError{Text: "the lock was not acquired: " + cause.Error(), cause: cause}
	}
	return cause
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
