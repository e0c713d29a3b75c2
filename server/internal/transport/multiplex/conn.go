package multiplex

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/server/wire"
)

// Conn is the client side of a multiplexed connection. It is safe for concurrent use.
type Conn struct {
	socket    *websocket.Conn
	keepalive *wsconn.Keepalive

	cluster string

	mu        sync.Mutex
	weight    int64         // total weight of pending requests; see maxWeight
	queued    int           // bytes in frames, including abandoned requests
	freed     chan struct{} // closed when weight or queued drops; may be nil
	frames    []frame       // unsent frames; Send appends to the last one
	spare     []byte        // buffer of a sent frame, kept for reuse
	lastID    uint64        // ID of the newest request
	sentID    uint64        // highest ID that may have been written to the socket
	responses atomic.Uint64 // responses received, even for abandoned requests
	lastBatch int           // number of responses in the last frame
	pending   map[uint64]*call
	err       error // non-nil once the connection is closed
	idleErr   error // if set, close with this error once idle
	wake      chan struct{}
	done      chan struct{} // closed when readLoop and writeLoop have exited
}

// frame is a batch of encoded requests that has not been sent yet.
type frame struct {
	bytes  []byte
	lastID uint64 // ID of the last request in the frame
}

// Callback receives the response to a request, or an error if no response will arrive (see
// ErrUnsent). It must not block. The response body is valid only until the callback returns.
type Callback func(a *Response, err error)

type call struct {
	done   Callback
	weight int64
}

// ErrUnsent is wrapped by the error of a request that is safe to retry, because it was never
// written to the socket or the server shut down without accepting it.
var ErrUnsent = errors.New("the request was not sent")

// ErrUnsupported is wrapped by the error from Dial if the server responds but rejects the websocket
// upgrade, for example because a proxy does not support websockets.
var ErrUnsupported = errors.New("the server has no pipe")

// maxWeight limits the total weight of a connection's pending requests. The weight of a request is
// its size in bytes plus requestOverhead. The overhead limits even tiny requests to a few thousand.
const (
	maxWeight       = 16 << 20
	requestOverhead = 4 << 10
)

// Dial opens a multiplexed connection to a URL such as http://host:port/v1/pipe.
func Dial(ctx context.Context, client *http.Client, url string, header http.Header) (*Conn, error) {
	keepalive := wsconn.ForSender()
	ws, resp, err := wsconn.Dial(ctx, client, url, header, keepalive)
	switch {
	case err == nil:
	case resp != nil && resp.StatusCode != http.StatusSwitchingProtocols:
		return nil, fmt.Errorf("%w: %s answered %s", ErrUnsupported, url, resp.Status)
	default:
		return nil, err
	}
	ws.SetReadLimit(MaxFrame)
	c := &Conn{socket: ws, keepalive: keepalive, pending: map[uint64]*call{},
		cluster: resp.Header.Get(wire.HeaderCluster),
		wake:    make(chan struct{}, 1), done: make(chan struct{})}
	var both sync.WaitGroup
	both.Go(c.writeLoop)
	both.Go(c.readLoop)
	go func() {
		both.Wait()
		close(c.done)
	}()
	return c, nil
}

// Cluster returns the cluster ID that the server reported in the handshake. It is empty if a proxy
// has dropped the header.
func (c *Conn) Cluster() string { return c.cluster }

// Close closes the connection, and fails all pending requests with err.
func (c *Conn) Close(err error) {
	c.fail(err)
	<-c.done
}

// CloseWhenIdle closes the connection with err as soon as no requests are pending.
func (c *Conn) CloseWhenIdle(err error) {
	c.mu.Lock()
	c.idleErr = err
	idle := len(c.pending) == 0
	c.mu.Unlock()
	if idle {
		c.Close(err)
	}
}

// Requests returns the number of requests that Send has accepted.
func (c *Conn) Requests() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.lastID
}

// Done returns a channel that is closed when the connection is closed and its goroutines have
// exited.
func (c *Conn) Done() <-chan struct{} { return c.done }

// Err returns the error that closed the connection, or nil if it is still open.
func (c *Conn) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// Send queues a request and returns its ID. It blocks while too many requests are pending. If it
// returns an error, nothing was sent and done is never called.
func (c *Conn) Send(ctx context.Context, kind Kind, body []byte, done Callback) (uint64, error) {
	q := &call{done, min(int64(len(body))+requestOverhead, maxWeight)}
	c.mu.Lock()
	defer c.mu.Unlock()

	// An abandoned request releases its weight, but its bytes stay queued until they are written.
	// The queue therefore needs a limit of its own.
	for c.err == nil && (c.weight+q.weight > maxWeight || c.queued >= maxWeight) {
		if err := c.awaitCapacity(ctx); err != nil {
			return 0, fmt.Errorf("%w: too many others wait: %w", ErrUnsent, err)
		}
	}
	if c.err != nil {
		return 0, fmt.Errorf("%w: %w", ErrUnsent, c.err)
	}

	c.weight += q.weight
	c.lastID++
	id := c.lastID
	c.pending[id] = q

	r := Request{ID: id, Kind: kind, Body: body}
	if c.isSequential() && len(body) < maxDirectBytes {
		c.sentID = id
		c.writeDirect(&r)
		return id, nil
	}

	if k := len(c.frames); k == 0 || len(c.frames[k-1].bytes) >= FullFrame {
		c.frames = append(c.frames, frame{bytes: c.spare[:0]})
		c.spare = nil
	}
	f := &c.frames[len(c.frames)-1]
	before := len(f.bytes)
	f.bytes, f.lastID = AppendRequest(f.bytes, &r), id
	c.queued += len(f.bytes) - before

	select {
	case c.wake <- struct{}{}:
	default:
	}
	return id, nil
}

// maxDirectBytes limits the size of a request that Send writes itself instead of queuing it for
// writeLoop.
const maxDirectBytes = 16 << 10

// isSequential reports whether the caller appears to send one request at a time, so that batching
// would gain nothing. That is the case if the new request is the only one without a response, and
// the previous response arrived alone. Abandoned requests count as outstanding, because they may
// still fill the socket buffers.
func (c *Conn) isSequential() bool {
	return c.responses.Load() == c.lastID-1 && c.lastBatch <= 1
}

// writeDirect writes a request from the calling goroutine. The write does not block on the network,
// because all earlier requests have been answered and the socket buffers are empty. The caller must
// hold c.mu, which is released during the write.
func (c *Conn) writeDirect(r *Request) {
	c.mu.Unlock()
	defer c.mu.Lock()
	b := AppendRequest(make([]byte, 0, len(r.Body)+16), r)
	c.keepalive.Sent(len(b))
	if err := c.socket.Write(context.Background(), websocket.MessageBinary, b); err != nil {
		c.fail(err)
	}
}

// awaitCapacity blocks until pending or queued requests are released. The caller must hold c.mu,
// which is released while waiting.
func (c *Conn) awaitCapacity(ctx context.Context) error {
	if c.freed == nil {
		c.freed = make(chan struct{})
	}
	freed := c.freed
	c.mu.Unlock()
	defer c.mu.Lock()
	select {
	case <-freed:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// release subtracts the weight of a request, and wakes blocked senders. The caller must hold c.mu.
func (c *Conn) release(weight int64) {
	c.weight -= weight
	if c.freed != nil {
		close(c.freed)
		c.freed = nil
	}
}

// Abandon stops waiting for the response to a request. If it returns true, the request's callback
// has not been called and never will be.
func (c *Conn) Abandon(id uint64) bool {
	return c.remove(id) != nil
}

// remove deletes a pending request and returns it, or returns nil if the ID is not pending.
func (c *Conn) remove(id uint64) *call {
	c.mu.Lock()
	q := c.pending[id]
	if q != nil {
		delete(c.pending, id)
		c.release(q.weight)
	}
	last, idleErr := len(c.pending) == 0, c.idleErr
	c.mu.Unlock()
	if last && idleErr != nil {
		c.fail(idleErr)
	}
	return q
}

// writeLoop sends queued frames until the connection is closed.
func (c *Conn) writeLoop() {
	for range c.wake {
		c.yieldForBatch()
		for b := c.nextFrame(); b != nil; b = c.nextFrame() {
			c.keepalive.Sent(len(b))
			// The write needs no timeout, because the keepalive closes a dead connection.
			err := c.socket.Write(context.Background(), websocket.MessageBinary, b)
			if err != nil {
				c.fail(err)
				return
			}
			c.recycle(b)
		}
		if c.Err() != nil {
			return
		}
	}
}

// yieldForBatch yields the processor while other goroutines keep adding requests. Callers whose
// responses arrived in one frame can then send their next requests in one frame, too. It never
// sleeps.
func (c *Conn) yieldForBatch() {
	const maxYields = 16
	for n, was := 0, uint64(0); n < maxYields; n++ {
		runtime.Gosched()
		is := c.Requests()
		if is == was {
			return
		}
		was = is
	}
}

// nextFrame dequeues the next frame, or returns nil if the queue is empty.
func (c *Conn) nextFrame() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.frames) == 0 || c.err != nil {
		return nil
	}
	f := c.frames[0]
	c.sentID = f.lastID
	c.queued -= len(f.bytes)
	c.release(0)
	c.frames[0] = frame{}
	c.frames = c.frames[1:]
	if len(c.frames) == 0 {
		c.frames = nil
	}
	return f.bytes
}

// recycle saves the buffer of a sent frame for reuse.
func (c *Conn) recycle(b []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if cap(b) <= 2*FullFrame {
		c.spare = b
	}
}
