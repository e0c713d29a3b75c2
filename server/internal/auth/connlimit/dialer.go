package connlimit

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// DialFunc opens a connection, like http.Transport.DialContext.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// maxDialWait is the maximum time that a dial waits for a free connection slot.
const maxDialWait = 2 * time.Second

// reclaimAfter is how long a blocked dial waits before it closes idle pooled connections. Usually a
// pooled connection becomes available and serves the request before then.
const reclaimAfter = 50 * time.Millisecond

// ErrTooManyDials is the cause of a dial that failed because a Dialer was at its limit.
var ErrTooManyDials = errors.New("too many outgoing connections; raise the limit on open files")

// Dialer limits the outgoing connections that a server opens on behalf of its clients.
type Dialer struct {
	// Limit returns how many connections may be open at once.
	Limit func() int
	// Reclaim closes pooled idle connections. It may be nil.
	Reclaim func()

	mu    sync.Mutex
	open  int
	freed chan struct{} // closed when a slot is released; nil if no dial is waiting
}

// Wrap returns a DialFunc that waits while the limit is reached.
func (d *Dialer) Wrap(dial DialFunc) DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		if err := d.acquire(ctx); err != nil {
			return nil, &net.OpError{Op: "dial", Net: network, Err: err}
		}
		conn, err := dial(ctx, network, address)
		if err != nil {
			d.release()
			return nil, err
		}
		return &dialed{Conn: conn, release: sync.OnceFunc(d.release)}, nil
	}
}

func (d *Dialer) acquire(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, maxDialWait, ErrTooManyDials)
	defer cancel()
	reclaim := time.After(reclaimAfter)
	for {
		freed := d.tryAcquire()
		if freed == nil {
			return nil
		}
		select {
		case <-freed:
		case <-reclaim:
			if d.Reclaim != nil {
				d.Reclaim()
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// tryAcquire acquires a connection slot and returns nil. If no slot is free, it returns a channel
// that is closed when one is released.
func (d *Dialer) tryAcquire() <-chan struct{} {
	limit := d.Limit()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.open < limit {
		d.open++
		return nil
	}
	if d.freed == nil {
		d.freed = make(chan struct{})
	}
	return d.freed
}

func (d *Dialer) release() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.open--
	if d.freed != nil {
		close(d.freed)
		d.freed = nil
	}
}

// dialed is an outgoing connection that releases its slot when it is closed.
type dialed struct {
	net.Conn
	release func()
}

// Close implements net.Conn.
func (c *dialed) Close() error {
	defer c.release()
	return c.Conn.Close()
}
