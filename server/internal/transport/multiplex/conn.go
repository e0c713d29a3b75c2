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

// Conn is a client's end of a pipe. It is safe for concurrent use.
type Conn struct {
	socket *websocket.Conn
	heart  *wsconn.Heart

	cluster string // see Cluster

	mu       sync.Mutex
	weight   int64         // of all requests without an answer
	queued   int           // bytes in frames, including requests that were forgotten
	freed    chan struct{} // closed when either falls; nil if no request waits for it
	frames   []frame       // that wait to be sent; requests are added to the last one
	spare    []byte        // a sent frame, for its memory
	last     uint64        // the ID of the newest request
	left     uint64        // requests up to this one may have left
	answered atomic.Uint64 // how many answers have come, including those to forgotten requests
	together int           // how many answers the last frame had
	waiting  map[uint64]*call
	err      error // why the pipe is closed
	ending   error // why it will be when all answers have come; nil to keep it
	wake     chan struct{}
	over     chan struct{} // closed at the end of both goroutines' work
}

// frame is a frame of requests that waits to be sent.
type frame struct {
	bytes []byte
	last  uint64 // the ID of its newest request
}

// Done takes the answer to a request, or the error of one that got none; see ErrUnsent. It must not
// wait. The answer's body is only valid until it returns.
type Done func(a *Answer, err error)

type call struct {
	done   Done
	weight int64
}

// ErrUnsent is wrapped by the error of a request of which nothing has left, or which the server did
// not take.
var ErrUnsent = errors.New("the request was not sent")

// ErrNone is wrapped by the error of Dial if there is a server, but no pipe: it has an older
// version, or something between that takes no websockets.
var ErrNone = errors.New("the server has no pipe")

// maxWeight bounds the requests of a pipe that wait for their answers. Each counts for its bytes
// and perRequest more, so that there are at most some thousand of them.
const (
	maxWeight  = 16 << 20
	perRequest = 4 << 10
)

// Dial opens a pipe to the server at an address such as http://host:port/v1/pipe.
func Dial(ctx context.Context, client *http.Client, addr string, head http.Header) (*Conn, error) {
	heart := wsconn.Sender()
	ws, resp, err := wsconn.Dial(ctx, client, addr, head, heart)
	switch {
	case err == nil:
	case resp != nil && resp.StatusCode != http.StatusSwitchingProtocols:
		return nil, fmt.Errorf("%w: %s answered %s", ErrNone, addr, resp.Status)
	default:
		return nil, err
	}
	ws.SetReadLimit(MaxFrame)
	c := &Conn{socket: ws, heart: heart, waiting: map[uint64]*call{},
		cluster: resp.Header.Get(wire.HeaderCluster),
		wake:    make(chan struct{}, 1), over: make(chan struct{})}
	var both sync.WaitGroup
	both.Go(c.write)
	both.Go(c.read)
	go func() {
		both.Wait()
		close(c.over)
	}()
	return c, nil
}

// Cluster returns the identity that the server reported in the handshake. It is empty for releases
// up to ce07934.
func (c *Conn) Cluster() string { return c.cluster }

// TakesGuards reports whether the server accepts writes with a machine.Guard. Servers have done so
// since the release in which they began to report their cluster.
func (c *Conn) TakesGuards() bool { return c.cluster != "" }

// Close ends the pipe. What waits for an answer gets err.
func (c *Conn) Close(err error) {
	c.fail(err)
	<-c.over
}

// Finish closes the pipe once nothing waits for an answer any more.
func (c *Conn) Finish(err error) {
	c.mu.Lock()
	c.ending = err
	idle := len(c.waiting) == 0
	c.mu.Unlock()
	if idle {
		c.Close(err)
	}
}

// Requests returns how many requests were sent.
func (c *Conn) Requests() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.last
}

// Over returns a channel that is closed when the pipe is closed and nothing of it runs any more.
func (c *Conn) Over() <-chan struct{} { return c.over }

// Err returns why the pipe is closed; nil if it is open.
func (c *Conn) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// Send sends a request. It waits while too many wait for their answers. After an error done is
// never called, and nothing was sent.
func (c *Conn) Send(ctx context.Context, kind Kind, body []byte, done Done) (id uint64, err error) {
	q := &call{done, min(int64(len(body))+perRequest, maxWeight)}
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.err == nil && (c.weight+q.weight > maxWeight || c.queued >= maxWeight) {
		if err := c.wait(ctx); err != nil {
			return 0, fmt.Errorf("%w: too many others wait: %w", ErrUnsent, err)
		}
	}
	if c.err != nil {
		return 0, fmt.Errorf("%w: %w", ErrUnsent, c.err)
	}
	c.weight += q.weight
	c.last++
	id = c.last
	c.waiting[id] = q
	r := Request{ID: id, Kind: kind, Body: body}
	if c.single() && len(body) < mostDirect {
		c.left = id
		c.direct(&r)
		return id, nil
	}
	if k := len(c.frames); k == 0 || len(c.frames[k-1].bytes) >= FullFrame {
		c.frames = append(c.frames, frame{bytes: c.spare[:0]})
		c.spare = nil
	}
	f := &c.frames[len(c.frames)-1]
	before := len(f.bytes)
	f.bytes, f.last = AppendRequest(f.bytes, &r), id
	c.queued += len(f.bytes) - before
	select {
	case c.wake <- struct{}{}:
	default:
	}
	return id, nil
}

// mostDirect bounds the requests that are written without the help of another goroutine, in bytes.
const mostDirect = 16 << 10

// single reports whether the request that was just added is the only one without an answer, and
// the last answer came alone, too: then no others are about to follow that should share its frame.
// Forgotten requests count, because they may still fill the connection.
func (c *Conn) single() bool {
	return c.answered.Load() == c.last-1 && c.together <= 1
}

// direct writes a request at once. That does not wait for the network, because everything that was
// sent before it has been answered. The caller holds the lock, which is free meanwhile.
func (c *Conn) direct(r *Request) {
	c.mu.Unlock()
	defer c.mu.Lock()
	b := AppendRequest(make([]byte, 0, len(r.Body)+16), r)
	c.heart.Sent(len(b))
	if err := c.socket.Write(context.Background(), websocket.MessageBinary, b); err != nil {
		c.fail(err)
	}
}

// wait waits until there may be room again. The caller holds the lock, which is free meanwhile.
func (c *Conn) wait(ctx context.Context) error {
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

// free releases the weight of a request, and wakes waiting senders. The caller holds the lock.
func (c *Conn) free(weight int64) {
	c.weight -= weight
	if c.freed != nil {
		close(c.freed)
		c.freed = nil
	}
}

// Forget gives up waiting for an answer. It reports whether done was not called, and never will be.
func (c *Conn) Forget(id uint64) bool {
	return c.remove(id) != nil
}

// remove returns what waits for an answer, which it no longer does; nil if nothing does.
func (c *Conn) remove(id uint64) *call {
	c.mu.Lock()
	q := c.waiting[id]
	if q != nil {
		delete(c.waiting, id)
		c.free(q.weight)
	}
	last, ending := len(c.waiting) == 0, c.ending
	c.mu.Unlock()
	if last && ending != nil {
		c.fail(ending)
	}
	return q
}

// write sends the frames.
func (c *Conn) write() {
	for range c.wake {
		c.gather()
		for b := c.next(); b != nil; b = c.next() {
			c.heart.Sent(len(b))
			// A dead connection is closed by the heart, which ends this.
			err := c.socket.Write(context.Background(), websocket.MessageBinary, b)
			if err != nil {
				c.fail(err)
				return
			}
			c.keep(b)
		}
		if c.Err() != nil {
			return
		}
	}
}

// gather lets those who were answered together add their next requests to the frame first, as long
// as some do. It does not wait for anybody.
func (c *Conn) gather() {
	const most = 16
	for n, was := 0, uint64(0); n < most; n++ {
		runtime.Gosched()
		is := c.Requests()
		if is == was {
			return
		}
		was = is
	}
}

// next takes the next frame; nil if there is none.
func (c *Conn) next() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.frames) == 0 || c.err != nil {
		return nil
	}
	f := c.frames[0]
	c.left = f.last
	c.queued -= len(f.bytes)
	c.free(0)
	c.frames[0] = frame{}
	if c.frames = c.frames[1:]; len(c.frames) == 0 {
		c.frames = nil
	}
	return f.bytes
}

// keep keeps the memory of a frame for a later one.
func (c *Conn) keep(b []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if cap(b) <= 2*FullFrame {
		c.spare = b
	}
}
