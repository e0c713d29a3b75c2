package hints

import "errors"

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
