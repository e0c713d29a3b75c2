// Package rawtcp provides TCP connections that read and write with raw system calls on Linux.
//
// Package net announces each call to Go's scheduler as one that may block. In a process that was
// idle, that wakes the runtime's monitor thread, so a process that waits for each message pays for
// one more thread switch a message. The sockets are non-blocking, so the announcement can be left
// out. The monitor, which preempts goroutines, then sleeps until the next timer or the next
// ordinary system call.
package rawtcp

import (
	"context"
	"net"
)

// Dialer returns the DialContext function of d, with raw connections.
func Dialer(d *net.Dialer) func(ctx context.Context, network, addr string) (net.Conn, error) {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := d.DialContext(ctx, network, addr)
		return wrap(c), err
	}
}

// Listener accepts raw connections. It returns those that are not plain TCP unchanged.
type Listener struct{ net.Listener }

// Accept implements net.Listener.
func (l Listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return wrap(c), err
}
