package client

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
)

// call is a request that was sent over a multiplexed connection.
type call struct {
	addr string
	conn *multiplex.Conn
	id   uint64
	done chan struct{} // closed when response or err has been set
	response
	err error
}

// send sends q over a multiplexed connection. If it returns an error, nothing was sent.
func (c *Client) send(ctx context.Context, q *request, addr string, conn *multiplex.Conn) (*call,
	error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	command := q.command
	if since, guarded := c.guard(q); guarded {
		command = machine.Guard(since, command)
	}
	p := &call{addr: addr, conn: conn, done: make(chan struct{})}
	id, err := conn.Send(ctx, q.kind, command, func(got *multiplex.Response, err error) {
		if p.err = err; err == nil {
			p.response = response{status: got.Status, at: Place{got.Index, got.Term, got.Pos},
				body: append([]byte(nil), got.Body...)} // the connection reuses got.Body
		}
		close(p.done)
	})
	p.id = id
	return p, err
}

// tryFastPath sends q to the leader if a multiplexed connection to the leader is open, and waits
// until the response arrives or is overdue. It returns nil if nothing was sent. Almost all requests
// complete on this path, which is cheaper than the retry loop because it allocates no contexts.
func (c *Client) tryFastPath(ctx context.Context, q *request) *call {
	if q.kind == 0 || q.stale {
		return nil
	}

	addr, timeout := c.pool.Leader()
	conn := c.pipes.lookup(addr)
	if conn == nil {
		return nil
	}

	p, err := c.send(ctx, q, addr, conn)
	if err != nil {
		return nil
	}

	t, ok := c.timers.Get().(*time.Timer)
	if !ok {
		t = time.NewTimer(timeout)
	}
	defer c.timers.Put(t)
	t.Reset(timeout)
	defer t.Stop()

	select {
	case <-p.done:
	case <-t.C:
	case <-ctx.Done():
	}
	return p
}

// finished reports whether the call has received a response that needs no retry. It is false for a
// nil call.
func (c *call) finished() bool {
	if c == nil {
		return false
	}
	select {
	case <-c.done:
		return c.err == nil && c.status < 500 && c.status != http.StatusConflict
	default:
		return false
	}
}

// wait waits for the response. Like Client.attempt, it returns ErrNotFound, a *RefusedError or an
// *UnknownError on failure.
func (c *call) wait(ctx context.Context, q *request) (response, error) {
	select {
	case <-c.done:
	case <-ctx.Done():
		if c.conn.Abandon(c.id) {
			return response{}, adrift(c.addr, orCause(ctx, ctx.Err()))
		}
		<-c.done
	}
	switch {
	case errors.Is(c.err, multiplex.ErrUnsent):
		return response{}, unreached(ctx, c.addr, c.err)
	case c.err != nil:
		return response{}, adrift(c.addr, c.err)
	}
	if err := c.decode(q); err != nil {
		return response{}, adrift(c.addr, err)
	}
	return c.response, c.response.err(q, c.addr)
}
