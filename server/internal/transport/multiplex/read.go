package multiplex

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// readLoop reads responses until the connection fails or misses its keepalives, and then fails all
// pending requests.
func (c *Conn) readLoop() {
	watching, stop := context.WithCancel(context.Background())
	dead := make(chan bool, 1)
	go func() { dead <- c.keepalive.Watch(watching, c.socket) }()
	err := c.readResponses()
	stop()
	if <-dead {
		err = wsconn.ErrPingTimeout
	}
	c.fail(err)
}

// readResponses dispatches incoming responses until a read fails.
func (c *Conn) readResponses() error {
	var buf bytes.Buffer
	for {
		_, r, err := c.socket.Reader(context.Background()) // returns when the connection is closed
		if err != nil {
			return err
		}
		buf.Reset()
		if _, err = buf.ReadFrom(c.keepalive.Reader(r)); err != nil {
			return err
		}
		n := 0
		if err = ReadResponses(buf.Bytes(), func(a *Response) { n++; c.dispatch(a) }); err != nil {
			return err
		}
		c.mu.Lock()
		c.lastBatch = n
		c.mu.Unlock()
		if buf.Cap() > 2*FullFrame {
			buf = bytes.Buffer{}
		}
	}
}

// dispatch passes a response to the callback of its request, unless the request was abandoned.
func (c *Conn) dispatch(a *Response) {
	if a.ID == 0 {
		c.fail(errShutdown)
		return
	}
	c.responses.Add(1)
	if q := c.remove(a.ID); q != nil {
		q.done(a, nil)
	}
}

// errShutdown is the connection's error after the server has sent a ShutdownFrame.
var errShutdown = errors.New("the server is shutting down")

// fail closes the connection and calls the callbacks of all pending requests with err.
func (c *Conn) fail(err error) {
	c.mu.Lock()
	if c.err != nil {
		c.mu.Unlock()
		return
	}

	c.err = err
	pending, sentID := c.pending, c.sentID
	if err == errShutdown {
		// A ShutdownFrame means that the server has accepted none of the requests that are still
		// pending. They all fail with ErrUnsent, even those that were written to the socket.
		sentID = 0
	}
	c.pending, c.frames = nil, nil
	c.release(c.weight)
	c.mu.Unlock()

	_ = c.socket.CloseNow() // unblocks readLoop
	select {
	case c.wake <- struct{}{}: // writeLoop exits when it sees c.err
	default:
	}

	for id, q := range pending {
		if id > sentID {
			q.done(nil, fmt.Errorf("%w: %w", ErrUnsent, err))
		} else {
			q.done(nil, err)
		}
	}
}
