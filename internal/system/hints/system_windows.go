package hints

import "golang.org/x/sys/windows"

// Platform-specific errors from listening on an address.
const (
	addressInUse        = windows.WSAEADDRINUSE
	addressNotAvailable = windows.WSAEADDRNOTAVAIL
)

// Platform-specific errors from a failed connection, by the function that matches them. Overlapped
// I/O can report the system's code for a failure instead of Winsock's.
var (
	refusedErrors = []error{windows.WSAECONNREFUSED, windows.ERROR_CONNECTION_REFUSED,
		windows.ERROR_PORT_UNREACHABLE}
	// After a reset, a write fails with WSAECONNABORTED.
	resetErrors = []error{windows.WSAECONNRESET, windows.ERROR_NETNAME_DELETED,
		windows.WSAECONNABORTED, windows.ERROR_CONNECTION_ABORTED, windows.WSAENOTCONN,
		windows.WSAESHUTDOWN}
	noRouteErrors = []error{windows.WSAEHOSTUNREACH, windows.ERROR_HOST_UNREACHABLE,
		windows.WSAEHOSTDOWN, windows.ERROR_HOST_DOWN, windows.WSAENETUNREACH,
		windows.ERROR_NETWORK_UNREACHABLE, windows.WSAENETDOWN}
	// WSAENETRESET means that TCP keepalives got no response.
	timeoutErrors = []error{windows.WSAETIMEDOUT, windows.ERROR_SEM_TIMEOUT, windows.WSAENETRESET}
)
