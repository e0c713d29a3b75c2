package client

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/ttl"
)

// PutTTL sets a key that expires after a time to live, unless it is renewed or written before. The
// key never expires early, but a change of the leader restarts the time. A write without a TTL
// makes the key permanent. The TTL must be positive and at most ten years.
func (c *Client) PutTTL(ctx context.Context, key string, value []byte, ttl time.Duration) (Place,
	error) {
	return c.commitTTL(ctx, machine.Command{Op: machine.OpPut, Key: key, Value: string(value)}, ttl)
}

// CreateTTL is Create for a key that expires, as with PutTTL.
func (c *Client) CreateTTL(ctx context.Context, key string, value []byte, ttl time.Duration) (Place,
	error) {
	return c.commitTTL(ctx, machine.Command{Op: machine.OpCreate, Key: key, Value: string(value)},
		ttl)
}

// CompareAndSetTTL is CompareAndSet for a key that expires, as with PutTTL.
func (c *Client) CompareAndSetTTL(ctx context.Context, key string, expect, value []byte,
	ttl time.Duration) (Place, error) {
	return c.commitTTL(ctx, machine.Command{Op: machine.OpCAS, Key: key, Expect: string(expect),
		Value: string(value)}, ttl)
}

// Renew restarts the time to live of a key without changing its value. With ttl 0 the key keeps the
// TTL that it has; if it has none, the error is a *RefusedError with status 409. Renew returns
// ErrNotFound if the key has expired or does not exist.
func (c *Client) Renew(ctx context.Context, key string, ttl time.Duration) (Place, error) {
	at, err := c.commitTTL(ctx, machine.Command{Op: machine.OpRenew, Key: key}, ttl)
	var unmet *ConditionError
	switch {
	case !errors.As(err, &unmet):
		return at, err
	case !unmet.Found:
		return at, ErrNotFound
	}
	return at, &RefusedError{Status: http.StatusConflict, Text: "the key " + strconv.Quote(key) +
		" has no TTL to renew; specify one"}
}

// commitTTL commits a command with a TTL, which only a renewal may omit. The command is always sent
// encoded, because an older server refuses that, but would ignore the TTL in a query parameter.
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
