package peers

import "syscall"

const tcpNotSentLowat = 25 // TCP_NOTSENT_LOWAT, which package syscall does not name

// keepUnsentShort has the kernel take only so much of a connection's data ahead of what the network
// takes. What is on its way is not bounded by it. A kernel that cannot do that takes more.
func keepUnsentShort(_, _ string, c syscall.RawConn) error {
	return c.Control(func(fd uintptr) {
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpNotSentLowat, unsentBytes)
	})
}
