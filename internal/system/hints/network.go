package hints

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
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
// applies to Reset, NoRoute and TimedOut.
func Refused(err error) bool { return isAny(err, refusedErrors) }

// Reset reports whether an established connection was reset or aborted.
func Reset(err error) bool { return isAny(err, resetErrors) }

// NoRoute reports whether a connection failed because its host or network is down or unreachable.
func NoRoute(err error) bool { return isAny(err, noRouteErrors) }

// TimedOut reports whether a deadline has passed, or the system has given up on a connection. On
// Windows, net.Error.Timeout does not report the latter.
func TimedOut(err error) bool {
	network, isNetwork := errors.AsType[net.Error](err)
	if isNetwork && network.Timeout() {
		return true
	}
	passedDeadline := errors.Is(err, context.DeadlineExceeded) ||
		errors.Is(err, os.ErrDeadlineExceeded)
	return passedDeadline || isAny(err, timeoutErrors)
}

func isAny(err error, targets []error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}

// NotLocal reports whether listening has failed because this machine does not have the address.
func NotLocal(err error) bool {
	return Listen(err, "") != "" && errors.Is(err, addressNotAvailable)
}
