//go:build !windows

package hints

import "syscall"

// Platform-specific errors from listening on an address.
const (
	addressInUse        = syscall.EADDRINUSE
	addressNotAvailable = syscall.EADDRNOTAVAIL
)

// Platform-specific errors from a failed connection, by the function that matches them.
var (
	refusedErrors = []error{syscall.ECONNREFUSED}
	// After a reset, a write fails with EPIPE, or on macOS also with ENOTCONN.
	resetErrors = []error{syscall.ECONNRESET, syscall.EPIPE, syscall.ENOTCONN,
		syscall.ECONNABORTED, syscall.ENETRESET}
	// A failed ARP lookup is EHOSTUNREACH on Linux, and EHOSTDOWN on macOS and the BSDs.
	noRouteErrors = []error{syscall.EHOSTUNREACH, syscall.EHOSTDOWN, syscall.ENETUNREACH,
		syscall.ENETDOWN}
	timeoutErrors = []error{syscall.ETIMEDOUT}
)
