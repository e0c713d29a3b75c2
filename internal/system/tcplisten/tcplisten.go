// Package tcplisten opens TCP listeners that, on Linux, free their port as soon as they are closed.
//
// A child process has a copy of every descriptor from its fork until its exec. If one goroutine
// closes a listener from net.Listen while another starts a process, that copy keeps listening, and
// the next listener on the port fails with "address already in use". Use this package for a
// listener whose port will be reused. The next listener on that port must set SO_REUSEADDR, which
// net.Listen does.
package tcplisten

import (
	"context"
	"net"
)

// Listen is like net.Listen for TCP. On Linux, Close also shuts the socket down, so that it stops
// listening even if a child process has inherited it.
func Listen(address string) (net.Listener, error) {
	return ListenContext(context.Background(), address)
}

// ListenContext is like Listen, and uses ctx to resolve the host name.
func ListenContext(ctx context.Context, address string) (net.Listener, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return listener{l.(*net.TCPListener)}, nil
}

// listener overrides Close on Linux.
type listener struct{ *net.TCPListener }
