package client

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/protocol/ttl"
)

// PutTTL sets a key that expires after the time to live ttl, unless it is renewed or overwritten
// first. The key never expires early, but it may expire late, because time without a leader does
// not count and a restarted server starts the TTL again. A later write without a TTL makes the key
// permanent. ttl must be positive and at most ten years.
func (c *Client) PutTTL(ctx context.Context, key string, value []byte, ttl time.Duration) (Place,
	error) {
	return c.commitTTL(ctx, machine.Command{Op: machine.OpPut, Key: key, Value: string(value)}, ttl)
}

// CreateTTL is like Create, but the key expires after ttl. See PutTTL.
func (c *Client) CreateTTL(ctx context.Context, key string, value []byte, ttl time.Duration) (Place,
	error) {
	return c.commitTTL(ctx, machine.Command{Op: machine.OpCreate, Key: key, Value: string(value)},
		ttl)
}

// CompareAndSetTTL is like CompareAndSet, but the key expires after ttl. See PutTTL.
func (c *Client) CompareAndSetTTL(ctx context.Context, key string, expect, value []byte,
	ttl time.Duration) (Place, error) {
	return c.commitTTL(ctx, machine.Command{Op: machine.OpCAS, Key: key, Expect: string(expect),
		Value: string(value)}, ttl)
}

// Renew restarts the time to live of a key without changing its value. If ttl is 0, the key keeps
// its current TTL; if the key has no TTL either, Renew returns a *RefusedError with status 409.
// Renew returns ErrNotFound if the key has expired or does not exist.
func (c *Client) Renew(ctx context.Context, key string, ttl time.Duration) (Place, error) {
	at, err := c.commitTTL(ctx, machine.Command{Op: machine.OpRenew, Key: key}, ttl)
	var unmet *ConditionError
	switch {
	case !errors.As(err, &unmet):
		return at, err
	case !unmet.Found:
		return at, ErrNotFound
	}
	return at, &RefusedError{Status: http.StatusConflict, Why: errcode.NoTTL,
		Text: "the key " + strconv.Quote(key) + " has no TTL to renew; specify one"}
}

// commitTTL commits cmd with the TTL d, which may be 0 only for a renewal.
func (c *Client) commitTTL(ctx context.Context, cmd machine.Command, d time.Duration) (at Place,
	err error) {
	if d != 0 || cmd.Op != machine.OpRenew {
		if cmd.TTL, err = ttl.Of(d); err != nil {
			return at, &RefusedError{Status: http.StatusBadRequest, Text: err.Error()}
		}
	}
	return c.commit(ctx, func(s *session) []byte {
		cmd.Session, cmd.Seq = s.id, s.seq
		return cmd.Encode()
	}, machine.Write{Key: cmd.Key})
}
