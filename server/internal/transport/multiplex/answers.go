package multiplex

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// read takes the answers until the pipe is closed.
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

// answers takes answers until one cannot be read.
func (c *Conn) answers() error {
	var buf bytes.Buffer
	for {
		_, r, err := c.socket.Reader(context.Background()) // ends when the connection is closed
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

// take hands an answer to its request, unless that was forgotten.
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

// errLeaving is the error of a pipe after a Farewell.
var errLeaving = errors.New("the server is shutting down")

// fail closes the pipe, and tells all that wait.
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
	_ = c.socket.CloseNow() // its reader gets an error
	select {
	case c.wake <- struct{}{}: // the writer looks at err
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
