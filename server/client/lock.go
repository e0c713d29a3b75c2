package client

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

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

// Deadline returns the time at which the lock is lost unless it is renewed first. Each renewal
// moves it forward. Work that needs time to stop can use it to begin stopping before Done is
// closed.
//
// The TTL is counted from the time when the last successful create or renewal was sent. That is
// conservative, because the cluster starts the TTL later and extends it by the allowed clock drift.
// A tenth of the TTL is subtracted in case a timer fires late.
func (l *Lock) Deadline() time.Time { return l.renewed.Load().Add(l.ttl - l.ttl/10) }

func (l *Lock) remaining() time.Duration { return time.Until(l.Deadline()) }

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
		if _, ok := errors.AsType[*ConditionError](err); ok {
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
//
// The exception is a cluster that was restored with 'raftarium restore --bump-index 0'. It reuses
// the indexes of lost writes, so its tokens can be smaller than earlier ones.
func (l *Lock) Token() raft.Index { return l.token }

// Value returns the value of the lock's key, which is unique to this acquisition.
func (l *Lock) Value() string { return l.holder }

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

// deletion returns the write that deletes the key if it still has this lock's value.
func (l *Lock) deletion() machine.Write {
	return machine.Write{Key: l.key, Delete: true, If: machine.IfEquals, Expect: l.holder}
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
	_, err := l.client.Write(ctx, l.deletion())
	if _, ok := errors.AsType[*ConditionError](err); ok {
		return l.lost("has expired, was deleted or has another value")
	}
	if err == nil {
		l.deleted.Store(true)
	}
	return err
}
