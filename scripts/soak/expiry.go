package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/server/client"
)

const (
	ttlPrefix = watchedPrefix + "ttl/"
	lockKey   = watchedPrefix + "lock"
	lockTTL   = time.Second
)

// expireKey writes a key with a TTL, renews it a few times, and polls it until it has expired. It
// must not be missing before a full TTL has passed since the last acknowledged write was sent.
func (f *features) expireKey(ctx context.Context, c *client.Client, r *rand.Rand) {
	key := fmt.Sprint(ttlPrefix, r.Uint64())
	ttl := time.Duration(300+r.IntN(2000)) * time.Millisecond
	renewed := time.Now()

	supported := f.expired.Load() > 0
	_, err := c.PutTTL(ctx, key, nil, ttl)
	if refused, ok := errors.AsType[*client.RefusedError](err); ok && supported &&
		(refused.Why == raft.WhyOldMember.Name() || refused.Why == raft.WhyUnannounced.Name()) {
		f.report.violation("expiry", "after keys have expired, a write with a TTL was refused "+
			"because of a member's version: "+err.Error())
	}
	if err != nil {
		harness.Sleep(ctx, thinkTime)
		return
	}

	for renewals := r.IntN(4); !errors.Is(err, client.ErrNotFound); renewals-- {
		if ctx.Err() != nil {
			return // awaitExpiry checks later that the key expires
		}
		if renewals <= 0 {
			harness.Sleep(ctx, thinkTime)
			_, _, err = c.Get(ctx, key)
			continue
		}

		// Some renewals race with the expiry.
		harness.Sleep(ctx, time.Duration(r.Int64N(int64(ttl+ttl/10))))
		sent := time.Now()
		if _, err = c.Renew(ctx, key, 0); err == nil {
			renewed = sent
		}
	}

	f.expired.Add(1)
	if age := time.Since(renewed); age < ttl {
		f.report.violation("expiry", fmt.Sprintf("%s has a TTL of %v, but was gone %v after its "+
			"last acknowledged write or renewal was sent", key, ttl, age))
	}
}

// awaitExpiry polls until all keys with a TTL have expired, or returns an error when ctx is done.
func awaitExpiry(ctx context.Context, c *client.Client) error {
	for _, prefix := range []string{ttlPrefix, lockKey} {
		for {
			page, _, err := c.List(ctx, machine.List{Prefix: prefix, Keys: 1})
			if err == nil && len(page.Entries) == 0 {
				break
			}
			harness.Sleep(ctx, 5*thinkTime)
			if ctx.Err() != nil {
				return fmt.Errorf("not all keys of %s have expired: %v, %v", prefix, page.Entries,
					err)
			}
		}
	}
	return nil
}

// lock is the subset of *client.Lock that lockHolders uses.
type lock interface {
	Err() error
	Token() raft.Index
}

// lockHolders checks mutual exclusion and fencing tokens across successive holders of one lock.
type lockHolders struct {
	mu       sync.Mutex
	last     lock
	acquired int
}

// add records a new holder. It returns an error if the previous holder still holds the lock, or if
// the fencing token did not increase.
func (h *lockHolders) add(l lock) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if l.Err() != nil {
		return nil // the lock was already lost, so a later holder may have been recorded
	}
	previous := h.last
	h.last = l
	h.acquired++
	switch {
	case previous == nil:
	case previous.Err() == nil:
		return fmt.Errorf("the tokens %d and %d are held at once", previous.Token(), l.Token())
	case l.Token() <= previous.Token():
		return fmt.Errorf("the token %d follows the token %d", l.Token(), previous.Token())
	}
	return nil
}

// holdLock acquires the lock and holds it for up to twice its TTL. It then either unlocks, or
// closes its client without unlocking to simulate a crashed holder.
func (f *features) holdLock(ctx context.Context, _ *client.Client, r *rand.Rand) {
	c := f.newClient()
	defer c.Close()
	l, err := c.Lock(ctx, lockKey, lockTTL)
	if err == nil {
		if err := f.holders.add(l); err != nil {
			f.report.violation("locks", err.Error())
		}
		harness.Sleep(ctx, time.Duration(r.Int64N(int64(2*lockTTL))))
		if r.IntN(4) > 0 {
			_ = l.Unlock(ctx) // on failure the lock's key expires instead
		}
	}
	harness.Sleep(ctx, thinkTime)
}
