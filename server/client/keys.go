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

// ConditionError reports that a conditional write failed, so nothing was written. It wraps a
// *RefusedError with status 412.
type ConditionError struct {
	Key   string // the key whose condition failed
	Found bool   // whether the key exists
	Value []byte // the key's current value, if Found is true and ValueOmitted is false
	// ValueOmitted is true if the key exists but its value is not available. That happens only if
	// the client had to retry the write, and the value is longer than machine.MaxCachedValue.
	ValueOmitted bool
}

// Error implements error.
func (e *ConditionError) Error() string {
	return "client: nothing was written: the condition on the key " + strconv.Quote(e.Key) +
		" does not hold"
}

// Unwrap returns a *RefusedError with status 412.
func (e *ConditionError) Unwrap() error {
	return &RefusedError{Status: http.StatusPreconditionFailed, Text: asReason(e).Error()}
}

// Create sets a key only if it does not exist. If the key exists, Create returns a *ConditionError.
func (c *Client) Create(ctx context.Context, key string, value []byte) (Place, error) {
	return c.commit(ctx, func(s *session) []byte {
		return machine.Command{Op: machine.OpCreate, Key: key, Value: string(value),
			Session: s.id, Seq: s.seq}.Encode()
	}, machine.Write{Key: key})
}

// CompareAndSet sets a key to value only if its current value equals expect. If the value differs
// or the key does not exist, CompareAndSet returns a *ConditionError.
func (c *Client) CompareAndSet(ctx context.Context, key string, expect, value []byte) (Place,
	error) {
	return c.commit(ctx, func(s *session) []byte {
		return machine.Command{Op: machine.OpCAS, Key: key, Expect: string(expect),
			Value: string(value), Session: s.id, Seq: s.seq}.Encode()
	}, machine.Write{Key: key})
}

// Write applies several writes atomically. If the condition of any write fails, nothing is written
// and Write returns a *ConditionError. A call is limited to machine.MaxBatch writes with a total
// size of machine.MaxBatchBytes.
func (c *Client) Write(ctx context.Context, writes ...machine.Write) (Place, error) {
	return c.commit(ctx, func(s *session) []byte {
		return machine.Batch{Writes: writes, Session: s.id, Seq: s.seq}.Encode()
	}, writes...)
}

// commit sends the possibly conditional write that encode returns. The write carries a session ID
// and a sequence number, which make retries idempotent. writes is used only to name the key in a
// *ConditionError.
func (c *Client) commit(ctx context.Context, encode func(*session) []byte,
	writes ...machine.Write) (Place, error) {
	s := c.sessions.take()
	defer c.sessions.give(s)
	return c.commitIn(ctx, s, encode, writes...)
}

// commitIn is like commit, but uses a session that the caller has taken.
func (c *Client) commitIn(ctx context.Context, s *session, encode func(*session) []byte,
	writes ...machine.Write) (Place, error) {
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
	e := &ConditionError{Key: writes[failed].Key, Found: r.result.Found,
		ValueOmitted: r.result.ValueOmitted}
	if e.Found && !e.ValueOmitted {
		e.Value = r.body
	}
	return r.at, e
}

// List returns one page of keys and values, sorted bytewise by key. To read the next page, set
// l.From to Page.Next. The read is linearizable.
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

// All iterates over all keys that l selects, fetching one page at a time. Each page is a separate
// linearizable read, so the result may or may not include keys that are written during the
// iteration. The iteration stops after the first error.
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
			l.From = page.Next
			if l.From == "" {
				return
			}
		}
	}
}

// GetStale reads a key from any server without consulting the leader, so it may miss recent writes.
// The returned Place holds that server's applied index. GetStale returns ErrNotFound if the key
// does not exist on that server.
func (c *Client) GetStale(ctx context.Context, key string) ([]byte, Place, error) {
	r, err := c.do(ctx, &request{method: http.MethodGet, again: always, stale: true,
		path: keyPath(key) + "?stale", kind: multiplex.Stale,
		command: machine.Command{Op: machine.OpGet, Key: key}.Encode()})
	return r.body, r.at, err
}

// ListStale is like List, but reads from any server without consulting the leader. See GetStale.
func (c *Client) ListStale(ctx context.Context, l machine.List) (machine.Page, Place, error) {
	return c.list(ctx, &request{kind: multiplex.Stale, command: l.Encode(), stale: true})
}
