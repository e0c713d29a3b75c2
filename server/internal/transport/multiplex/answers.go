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
func (c *Conn) read() {
	watching, stop := context.WithCancel(context.Background())
	dead := make(chan bool, 1)
	go func() { dead <- c.heart.Watch(watching, c.socket) }()
	err := c.answers()
	stop()
	if <-dead {
		err = wsconn.ErrSilent
	}
	c.fail(err)
}

// readResponses dispatches incoming responses until a read fails.
func (c *Conn) answers() error {
	var buf bytes.Buffer
	for {
		_, r, err := c.socket.Reader(context.Background()) // returns when the connection is closed
		if err != nil {
			return err
		}
		buf.Reset()
		if _, err = buf.ReadFrom(c.heart.Reader(r)); err != nil {
			return err
		}
		n := 0
		if err = ReadAnswers(buf.Bytes(), func(a *Answer) { n++; c.take(a) }); err != nil {
			return err
		}
		c.mu.Lock()
		c.together = n
		c.mu.Unlock()
		if buf.Cap() > 2*FullFrame {
			buf = bytes.Buffer{}
		}
	}
}

// dispatch passes a response to the callback of its request, unless the request was abandoned.
func (c *Conn) take(a *Answer) {
	if a.ID == 0 {
		c.fail(errLeaving)
		return
	}
	c.answered.Add(1)
	if q := c.remove(a.ID); q != nil {
		q.done(a, nil)
	}
}

// errShutdown is the connection's error after the server has sent a ShutdownFrame.
var errLeaving = errors.New("the server is shutting down")

// fail closes the connection and calls the callbacks of all pending requests with err.
func (c *Conn) fail(err error) {
	c.mu.Lock()
	if c.err != nil {
		c.mu.Unlock()
		return
	}
	c.err = err
	waiting, left := c.waiting, c.left
	if err == errLeaving {
		left = 0
	}
	c.waiting, c.frames = nil, nil
	c.free(c.weight)
	c.mu.Unlock()
	_ = c.socket.CloseNow() // unblocks readLoop
	select {
	case c.wake <- struct{}{}: // writeLoop exits when it sees c.err
	default:
	}
	for id, q := range waiting {
		if id > left {
			q.done(nil, fmt.Errorf("%w: %w", ErrUnsent, err))
		} else {
			q.done(nil, err)
		}
	}
}
