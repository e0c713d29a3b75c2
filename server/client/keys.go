package client

import (
	"context"
	"fmt"
	"iter"
	"net/http"
	"strconv"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
)

// ConditionError reports that nothing was written, because the condition of a write did not hold.
// It wraps a *RefusedError with status 412.
type ConditionError struct {
	Key   string // whose condition did not hold
	Found bool   // the key has a value,
	Value []byte // which is this one
}

// Error implements error.
func (e *ConditionError) Error() string {
	return "client: nothing was written: the condition on the key " + strconv.Quote(e.Key) +
		" does not hold"
}

// Unwrap returns the *RefusedError.
func (e *ConditionError) Unwrap() error {
	return &RefusedError{Status: http.StatusPreconditionFailed, Text: e.Error()}
}

// Create sets the value of a key that has none. If it has one, the error is a *ConditionError.
func (c *Client) Create(ctx context.Context, key string, value []byte) (Place, error) {
	return c.commit(ctx, func(s *session) []byte {
		return machine.Command{Op: machine.OpCreate, Key: key, Value: string(value),
			Session: s.id, Seq: s.seq}.Encode()
	}, machine.Write{Key: key})
}

// CompareAndSet sets the value of a key if the present one is expect. If it is not, or the key has
// no value, the error is a *ConditionError.
func (c *Client) CompareAndSet(ctx context.Context, key string, expect, value []byte) (Place,
	error) {
	return c.commit(ctx, func(s *session) []byte {
		return machine.Command{Op: machine.OpCAS, Key: key, Expect: string(expect),
			Value: string(value), Session: s.id, Seq: s.seq}.Encode()
	}, machine.Write{Key: key})
}

// Write makes several writes at once: all of them take effect, or none. If the condition of one
// does not hold, the error is a *ConditionError. There can be machine.MaxBatch writes, which take
// machine.MaxBatchBytes together.
func (c *Client) Write(ctx context.Context, writes ...machine.Write) (Place, error) {
	return c.commit(ctx, func(s *session) []byte {
		return machine.Batch{Writes: writes, Session: s.id, Seq: s.seq}.Encode()
	}, writes...)
}

// commit makes a write that may have conditions. It has a session, so that it can be repeated
// without harm.
func (c *Client) commit(ctx context.Context, encode func(*session) []byte,
	writes ...machine.Write) (Place, error) {
	s := c.sessions.take()
	defer c.sessions.give(s)
	s.seq++
	r, err := c.do(ctx, &request{method: http.MethodPost, again: always, kind: multiplex.Command,
		command: encode(s), encoded: true})
	if err != nil || r.result.Done {
		return r.at, err
	}
	failed := max(r.result.Failed, 1) - 1
	if failed >= len(writes) {
		return r.at, &UnknownError{fmt.Errorf("the answer names write %d of %d", failed+1,
			len(writes))}
	}
	e := &ConditionError{Key: writes[failed].Key, Found: r.result.Found}
	if e.Found {
		e.Value = r.body
	}
	return r.at, e
}

// List returns a page of keys with their values, in the order of the bytes of the keys. The next
// page begins at Page.Next. The read is linearizable.
func (c *Client) List(ctx context.Context, l machine.List) (machine.Page, Place, error) {
	return c.list(ctx, &request{kind: multiplex.Query, command: l.Encode()})
}

func (c *Client) list(ctx context.Context, q *request) (page machine.Page, at Place, err error) {
	q.method, q.again, q.encoded, q.page = http.MethodPost, always, true, true
	r, err := c.do(ctx, q)
	if err != nil {
		return page, r.at, err
	}
	page, err = machine.DecodePage(r.body)
	if err == nil && page.Err != "" {
		err = &RefusedError{Status: http.StatusBadRequest, Text: page.Err}
	}
	return page, r.at, err
}

// All returns all keys of a list, page after page. Each page is a linearizable read; keys that are
// written meanwhile may be in it or not. After an error there is nothing more.
func (c *Client) All(ctx context.Context, l machine.List) iter.Seq2[machine.KeyValue, error] {
	return func(yield func(machine.KeyValue, error) bool) {
		for {
			page, _, err := c.List(ctx, l)
			if err != nil {
				yield(machine.KeyValue{}, err)
				return
			}
			for _, e := range page.Entries {
				if !yield(e, nil) {
					return
				}
			}
			if l.From = page.Next; l.From == "" {
				return
			}
		}
	}
}

// GetStale reads a key from any server, which does not ask the leader: it may not have the newest
// writes. The place has the index up to which that server has applied the log. GetStale returns
// ErrNotFound if the key has no value there.
func (c *Client) GetStale(ctx context.Context, key string) ([]byte, Place, error) {
	r, err := c.do(ctx, &request{method: http.MethodGet, again: always, stale: true,
		path: keyPath(key) + "?stale", kind: multiplex.Stale,
		command: machine.Command{Op: machine.OpGet, Key: key}.Encode()})
	return r.body, r.at, err
}

// ListStale is List at any server, which does not ask the leader, as with GetStale.
func (c *Client) ListStale(ctx context.Context, l machine.List) (machine.Page, Place, error) {
	return c.list(ctx, &request{kind: multiplex.Stale, command: l.Encode(), stale: true})
}
