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
	_, err := c.PutTTL(ctx, key, nil, ttl)
	if err != nil {
		think(ctx, thinkTime)
		return
	}
	for renewals := r.IntN(4); !errors.Is(err, client.ErrNotFound); renewals-- {
		if ctx.Err() != nil {
			return // awaitExpiry checks that it expires
		}
		if renewals <= 0 {
			think(ctx, thinkTime)
			_, _, err = c.Get(ctx, key)
			continue
		}
		// Some renewals race with the expiry.
		think(ctx, time.Duration(r.Int64N(int64(ttl+ttl/10))))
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

// awaitExpiry waits until all keys with a TTL have expired, and returns an error if ctx ends first.
func awaitExpiry(ctx context.Context, c *client.Client) error {
	for _, prefix := range []string{ttlPrefix, lockKey} {
		for {
			page, _, err := c.List(ctx, machine.List{Prefix: prefix, Keys: 1})
			if err == nil && len(page.Entries) == 0 {
				break
			}
			if think(ctx, 5*thinkTime); ctx.Err() != nil {
				return fmt.Errorf("not all keys of %s have expired: %v, %v", prefix, page.Entries,
					err)
			}
		}
	}
	return nil
}

// lock is what the check needs of a *client.Lock.
type lock interface {
	Err() error
	Token() raft.Index
}

// lockHolders checks the successive holders of one lock.
type lockHolders struct {
	mu       sync.Mutex
	last     lock
	acquired int
}

// add returns an error if a new holder overlaps with the previous one, or has no greater token.
func (h *lockHolders) add(l lock) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if l.Err() != nil {
		return nil // it was lost before this goroutine ran, so a successor may be recorded already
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

// holdLock takes the lock and holds it for up to twice its TTL. It then releases it, or closes its
// client without releasing it, as a holder that dies.
func (f *features) holdLock(ctx context.Context, _ *client.Client, r *rand.Rand) {
	c := f.newClient()
	defer c.Close()
	l, err := c.Lock(ctx, lockKey, lockTTL)
	if err == nil {
		if err := f.holders.add(l); err != nil {
			f.report.violation("locks", err.Error())
		}
		think(ctx, time.Duration(r.Int64N(int64(2*lockTTL))))
		if r.IntN(4) > 0 {
			_ = l.Unlock(ctx) // if that fails, the key expires
		}
	}
	think(ctx, thinkTime)
}
