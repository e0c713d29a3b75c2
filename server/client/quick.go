package client

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
)

// asked is a request that was sent over a pipe.
type asked struct {
	addr string
	conn *multiplex.Conn
	id   uint64
	come chan struct{} // closed when the answer has come, or an error in its place
	response
	err error
}

// send sends a request over a pipe. The error says that nothing has left.
func (c *Client) send(ctx context.Context, q *request, addr string, conn *multiplex.Conn) (*asked,
	error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	command := q.command
	if since, guarded := c.guard(q); guarded && conn.TakesGuards() {
		command = machine.Guard(since, command)
	}
	a := &asked{addr: addr, conn: conn, come: make(chan struct{})}
	id, err := conn.Send(ctx, q.kind, command, func(got *multiplex.Answer, err error) {
		if a.err = err; err == nil {
			a.response = response{status: got.Status, at: Place{got.Index, got.Term, got.Pos},
				body: append([]byte(nil), got.Body...)} // the answer's memory is used again
		}
		close(a.come)
	})
	a.id = id
	return a, err
}

// quick sends a request to the leader, if there is an open pipe to it, and waits for the answer
// until that is overdue. Almost all requests end here, and need no context of their own. The result
// is nil if nothing was sent.
func (c *Client) quick(ctx context.Context, q *request) *asked {
	if q.kind == 0 || q.stale {
		return nil
	}
	addr, patience := c.metadata.lead()
	conn := c.pipes.open(addr)
	if conn == nil {
		return nil
	}
	a, err := c.send(ctx, q, addr, conn)
	if err != nil {
		return nil
	}
	t := timers.Get().(*time.Timer)
	defer timers.Put(t)
	t.Reset(patience)
	defer t.Stop()
	select {
	case <-a.come:
	case <-t.C:
	case <-ctx.Done():
	}
	return a
}

// timers are stopped ones that can be used again.
var timers = sync.Pool{New: func() any {
	t := time.NewTimer(time.Hour)
	t.Stop()
	return t
}}

// answered reports whether a request has got an answer that needs no further attempt.
func (a *asked) answered() bool {
	if a == nil {
		return false
	}
	select {
	case <-a.come:
		return a.err == nil && a.status < 500 && a.status != http.StatusConflict
	default:
		return false
	}
}

// wait waits for the answer. The error is as that of attempt.
func (a *asked) wait(ctx context.Context, q *request) (response, error) {
	select {
	case <-a.come:
	case <-ctx.Done():
		if a.conn.Forget(a.id) {
			return response{}, adrift(a.addr, orCause(ctx, ctx.Err()))
		}
		<-a.come
	}
	switch {
	case errors.Is(a.err, multiplex.ErrUnsent):
		return response{}, unreached(ctx, a.addr, a.err)
	case a.err != nil:
		return response{}, adrift(a.addr, a.err)
	}
	if err := a.open(q); err != nil {
		return response{}, adrift(a.addr, err)
	}
	return a.response, a.response.err(q, a.addr)
}
