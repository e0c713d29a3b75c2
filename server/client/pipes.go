package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
)

// A pipe carries all writes and reads of keys, and all appends to the ledger, that this client
// makes of one server. A server of an older version has none, and some proxies take no websockets:
// for httpTime such a server gets HTTP requests, and then the client tries again. A pipe that was
// not used for idleTime is closed.
const (
	httpTime = time.Minute
	idleTime = time.Minute
)

// pipes are the pipes to the servers, by address.
type pipes struct {
	mu     sync.Mutex
	ways   map[string]*way
	closed bool
}

// way is the pipe to one server.
type way struct {
	lock  chan struct{} // holds one thing while somebody opens the pipe or looks at it
	conn  atomic.Pointer[multiplex.Conn]
	none  time.Time // when the server was found to have none
	asked uint64    // requests until the last sweep,
	since time.Time // and since when there were no more
}

// errIdle closes a pipe that was not used for idleTime.
var errIdle = errors.New("the connection was idle")

func (p *pipes) way(addr string) (*way, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, ErrClosed
	}
	w := p.ways[addr]
	if w == nil {
		w = &way{lock: make(chan struct{}, 1), since: time.Now()}
		if p.ways == nil {
			p.ways = map[string]*way{}
		}
		p.ways[addr] = w
	}
	return w, nil
}

// pipe returns the pipe to a server, and opens it if necessary; nil if it is to be asked by HTTP.
// The error is a *RefusedError.
func (c *Client) pipe(ctx context.Context, addr string) (*multiplex.Conn, error) {
	w, err := c.pipes.way(addr)
	if err != nil {
		return nil, unreached(ctx, addr, err)
	}
	select {
	case w.lock <- struct{}{}:
		defer func() { <-w.lock }()
	case <-ctx.Done():
		return nil, unreached(ctx, addr, ctx.Err())
	}
	switch conn := w.conn.Load(); {
	case conn != nil && conn.Err() == nil:
		return conn, nil
	case !w.none.IsZero() && time.Since(w.none) < httpTime:
		return nil, nil
	}
	head := http.Header{}
	c.addHeaders(head)
	conn, err := multiplex.Dial(ctx, c.http, c.url(addr, multiplex.Path), head)
	if errors.Is(err, multiplex.ErrNone) {
		// A server of another cluster refuses the handshake too, which says nothing about pipes.
		if err := c.probe(ctx, addr); err != nil {
			return nil, err
		}
		w.none = time.Now()
		return nil, nil
	}
	if err != nil {
		return nil, unreached(ctx, addr, err)
	}
	if err := c.verify(ctx, addr, conn.Cluster()); err != nil {
		conn.Close(err)
		return nil, err
	}
	w.conn.Store(conn)
	return conn, nil
}

// open returns the pipe to a server if it is open, else nil.
func (p *pipes) open(addr string) *multiplex.Conn {
	p.mu.Lock()
	w := p.ways[addr]
	p.mu.Unlock()
	if w == nil {
		return nil
	}
	conn := w.conn.Load()
	if conn == nil || conn.Err() != nil {
		return nil
	}
	return conn
}

// sweep closes the pipes that were not used for some time.
func (p *pipes) sweep(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for addr, w := range p.ways {
		select {
		case w.lock <- struct{}{}:
		default:
			continue // it is being opened
		}
		conn := w.conn.Load()
		if conn != nil && conn.Requests() != w.asked {
			w.asked, w.since = conn.Requests(), now
		}
		if now.Sub(w.since) > idleTime && now.Sub(w.none) > httpTime {
			delete(p.ways, addr)
			if conn != nil {
				conn.Finish(errIdle)
			}
		}
		<-w.lock
	}
}

// close closes all pipes. Requests that wait for an answer fail with ErrClosed.
func (p *pipes) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	for _, w := range p.ways {
		w.lock <- struct{}{}
		if conn := w.conn.Load(); conn != nil {
			conn.Close(ErrClosed)
		}
		<-w.lock
	}
	p.ways = nil
}

// open takes what the state machine has returned out of the answer to a command or a query.
func (r *response) open(q *request) error {
	if r.status != http.StatusOK || q.kind == multiplex.Append || q.page {
		return nil
	}
	res, err := machine.DecodeResult(r.body)
	if err != nil {
		return fmt.Errorf("its answer is malformed: %w", err)
	}
	r.result, r.body = res, []byte(res.Value)
	r.none = !res.Found && (q.method == http.MethodGet || q.method == http.MethodDelete)
	return nil
}

// unreached is the error of a request of which nothing has left.
func unreached(ctx context.Context, addr string, err error) error {
	return &RefusedError{Text: fmt.Sprintf("%s cannot be reached: %v", addr, orCause(ctx, err))}
}
