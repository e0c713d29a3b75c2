package hints

import "golang.org/x/sys/windows"

// Platform-specific errors from listening on an address.
const (
	addressInUse        = windows.WSAEADDRINUSE
	addressNotAvailable = windows.WSAEADDRNOTAVAIL
)

// Platform-specific errors from a failed connection.
const (
	connectionRefused  = windows.WSAECONNREFUSED
	connectionReset    = windows.WSAECONNRESET
	hostUnreachable    = windows.WSAEHOSTUNREACH
	networkUnreachable = windows.WSAENETUNREACH
)
