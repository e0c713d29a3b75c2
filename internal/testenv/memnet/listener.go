package memnet

import (
	"net"
	"sync"
	"syscall"
)

type listener struct {
	host    *Host
	address string
	backlog []*conn
	closed  bool
	changed sync.Cond
}

// Listen returns a listener for an address of this host, which must not be in use.
func (h *Host) Listen(address string) net.Listener {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	l := &listener{host: h, address: address, closed: h.dead}
	l.changed.L = &h.network.mu
	if !h.dead {
		h.listeners[address] = l
	}
	return l
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	l.changed.L.Lock()
	defer l.changed.L.Unlock()
	for len(l.backlog) == 0 {
		if l.closed {
			return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.Addr(), Err: net.ErrClosed}
		}
		l.changed.Wait()
	}
	c := l.backlog[0]
	l.backlog = l.backlog[1:]
	return c, nil
}

// Addr implements net.Listener.
func (l *listener) Addr() net.Addr { return Addr(l.address) }

// Close implements net.Listener.
func (l *listener) Close() error {
	l.changed.L.Lock()
	defer l.changed.L.Unlock()
	l.close()
	return nil
}

func (l *listener) close() {
	if l.closed {
		return
	}
	delete(l.host.listeners, l.address)
	for _, c := range l.backlog {
		c.send(segment{err: syscall.ECONNRESET})
		c.close()
	}
	l.closed, l.backlog = true, nil
	l.changed.Broadcast()
}
