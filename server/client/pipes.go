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

// The client sends its key-value requests and ledger appends over one multiplexed websocket
// connection per server, called a pipe. Some proxies do not support websockets. The client then
// uses plain HTTP for httpFallback, and tries a pipe again afterwards. A pipe that has been unused
// for idleTimeout is closed.
const (
	httpFallback = time.Minute
	idleTimeout  = time.Minute
)

// pipes is the client's pool of multiplexed connections, with one slot per server address.
type pipes struct {
	mu     sync.Mutex
	slots  map[string]*pipeSlot
	closed bool
}

// pipeSlot holds the multiplexed connection to one server.
type pipeSlot struct {
	// lock is a mutex, implemented as a channel so that waiting for it can be cancelled. It guards
	// the fields below, but conn may be read without it.
	lock          chan struct{}
	conn          atomic.Pointer[multiplex.Conn]
	unsupportedAt time.Time // when the server was last found not to support pipes
	requests      uint64    // conn.Requests() at the last sweep
	activeAt      time.Time // when a sweep last saw conn.Requests() change
}

// errIdle is the reason for closing a multiplexed connection that was unused for idleTimeout.
var errIdle = errors.New("the connection was idle")

func (p *pipes) slot(addr string) (*pipeSlot, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, ErrClosed
	}
	slot := p.slots[addr]
	if slot == nil {
		slot = &pipeSlot{lock: make(chan struct{}, 1), activeAt: time.Now()}
		if p.slots == nil {
			p.slots = map[string]*pipeSlot{}
		}
		p.slots[addr] = slot
	}
	return slot, nil
}

// pipe returns the multiplexed connection to a server, and dials it if necessary. It returns nil,
// nil if the caller must use plain HTTP instead. Any error is a *RefusedError.
func (c *Client) pipe(ctx context.Context, addr string) (*multiplex.Conn, error) {
	slot, err := c.pipes.slot(addr)
	if err != nil {
		return nil, unreached(ctx, addr, err)
	}

	select {
	case slot.lock <- struct{}{}:
		defer func() { <-slot.lock }()
	case <-ctx.Done():
		return nil, unreached(ctx, addr, ctx.Err())
	}

	switch conn := slot.conn.Load(); {
	case conn != nil && conn.Err() == nil:
		return conn, nil
	case !slot.unsupportedAt.IsZero() && time.Since(slot.unsupportedAt) < httpFallback:
		return nil, nil
	}

	conn, err := multiplex.Dial(ctx, c.pool.HTTP, c.pool.URL(addr, multiplex.Path), c.pool.Header())
	if errors.Is(err, multiplex.ErrUnsupported) {
		// The server rejected the websocket handshake. Before concluding that it does not support
		// multiplexing, check that it does not belong to another cluster.
		if err := c.pool.Check(ctx, addr); err != nil {
			return nil, notDelivered(ctx, addr, err)
		}
		slot.unsupportedAt = time.Now()
		return nil, nil
	}
	if err != nil {
		return nil, unreached(ctx, addr, err)
	}

	if err := c.pool.Verify(ctx, addr, conn.Cluster()); err != nil {
		conn.Close(err)
		return nil, notDelivered(ctx, addr, err)
	}
	slot.conn.Store(conn)
	return conn, nil
}

// lookup returns the open connection to a server, or nil if there is none. It never dials.
func (p *pipes) lookup(addr string) *multiplex.Conn {
	p.mu.Lock()
	slot := p.slots[addr]
	p.mu.Unlock()
	if slot == nil {
		return nil
	}
	conn := slot.conn.Load()
	if conn == nil || conn.Err() != nil {
		return nil
	}
	return conn
}

// sweep closes the connections that have been unused for idleTimeout.
func (p *pipes) sweep(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for addr, slot := range p.slots {
		select {
		case slot.lock <- struct{}{}:
		default:
			continue // another goroutine is dialling
		}
		conn := slot.conn.Load()
		if conn != nil && conn.Requests() != slot.requests {
			slot.requests, slot.activeAt = conn.Requests(), now
		}
		if now.Sub(slot.activeAt) > idleTimeout && now.Sub(slot.unsupportedAt) > httpFallback {
			delete(p.slots, addr)
			if conn != nil {
				conn.CloseWhenIdle(errIdle)
			}
		}
		<-slot.lock
	}
}

// close closes all connections. Pending requests fail with ErrClosed.
func (p *pipes) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	for _, slot := range p.slots {
		slot.lock <- struct{}{}
		if conn := slot.conn.Load(); conn != nil {
			conn.Close(ErrClosed)
		}
		<-slot.lock
	}
	p.slots = nil
}

// decode decodes the state machine's result from the body of a successful response to a key-value
// command or query.
func (r *response) decode(q *request) error {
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

// unreached returns the error for a request that was certainly not sent.
func unreached(ctx context.Context, addr string, err error) error {
	return &RefusedError{Text: fmt.Sprintf("%s cannot be reached: %v", addr, orCause(ctx, err))}
}
