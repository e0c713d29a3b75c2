package hints

import "golang.org/x/sys/windows"

// What the system says of an address on which nothing can listen.
const (
	addressInUse   = windows.WSAEADDRINUSE
	addressNotHere = windows.WSAEADDRNOTAVAIL
)

// What the system says of a connection that fails.
const (
	connectionRefused  = windows.WSAECONNREFUSED
	connectionReset    = windows.WSAECONNRESET
	hostUnreachable    = windows.WSAEHOSTUNREACH
	networkUnreachable = windows.WSAENETUNREACH
)
