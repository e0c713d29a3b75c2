// Package tcpdial opens TCP connections so that a refusal is reported at once on every system.
//
// Windows treats a refusal by another machine like a lost packet: it retransmits the SYN for about
// two seconds before it reports the error. Most of our timeouts are no longer than that, so a
// process that is down would look like a network that does not respond. Longer timeouts would
// delay the recovery from an outage instead. Go avoids the retransmissions only on loopback.
package tcpdial

import (
	"context"
	"errors"
	"net"
	"syscall"
)

// Func opens a connection, like net.Dialer.DialContext.
type Func = func(ctx context.Context, network, address string) (net.Conn, error)

// With returns a function that dials with the settings of d, which must not have a ControlContext.
// On Windows, a host that does not respond takes about a second longer than d.Timeout.
func With(d *net.Dialer) Func { return forSystem(d) }

// quickThenPlain returns a function that first dials a socket to which limitRetries was applied.
// The system gives up on such a socket early, with the error gaveUp. An ordinary dial then follows,
// so that slow and lossy links still get the whole timeout.
func quickThenPlain(plain *net.Dialer, limitRetries func(fd uintptr), gaveUp error) Func {
	quick := *plain
	quick.Control = func(network, address string, socket syscall.RawConn) error {
		if err := socket.Control(limitRetries); err != nil {
			return err
		}
		if plain.Control == nil {
			return nil
		}
		return plain.Control(network, address, socket)
	}

	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := quick.DialContext(ctx, network, address)
		if errors.Is(err, gaveUp) {
			return plain.DialContext(ctx, network, address)
		}
		return conn, err
	}
}
