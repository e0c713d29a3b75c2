package hints

import (
	"errors"
	"fmt"
	"net"
	"os"
)

// ListenError returns the error for a web UI that cannot listen on its --listen address.
func ListenError(addr string, err error) error {
	advice := Listen(err, "stop it, or use a free port with --listen 127.0.0.1:0")
	if advice == "" {
		return fmt.Errorf("--listen %s: %w", addr, err)
	}
	return fmt.Errorf("--listen %s: %w; %s", addr, err, advice)
}

// Listen returns advice for an error from net.Listen, or "" if it has none. inUse is the caller's
// advice for an address that is already in use.
func Listen(err error, inUse string) string {
	var op *net.OpError
	if !errors.As(err, &op) || op.Op != "listen" {
		return ""
	}
	switch {
	case errors.Is(err, addressInUse):
		return "another process listens there: " + inUse
	case errors.Is(err, addressNotAvailable):
		return "this machine does not have that address"
	case errors.Is(err, os.ErrPermission):
		return "the system does not allow it: ports below 1024 may need more rights"
	}
	return ""
}

// Refused reports whether a connection failed because nothing listens at its address. Use this
// function instead of syscall.ECONNREFUSED, which matches no socket error on Windows. The same
// applies to Reset and NoRoute.
func Refused(err error) bool { return errors.Is(err, connectionRefused) }

// Reset reports whether the other end has reset a connection.
func Reset(err error) bool { return errors.Is(err, connectionReset) }

// NoRoute reports whether a connection failed because its host or network is unreachable.
func NoRoute(err error) bool {
	return errors.Is(err, hostUnreachable) || errors.Is(err, networkUnreachable)
}

// NotLocal reports whether listening has failed because this machine does not have the address.
func NotLocal(err error) bool {
	return Listen(err, "") != "" && errors.Is(err, addressNotAvailable)
}
