package peers

import "syscall"

const tcpNotSentLowat = 25 // TCP_NOTSENT_LOWAT, which package syscall does not define

// limitUnsent sets TCP_NOTSENT_LOWAT, so that the kernel buffers at most maxUnsentBytes that it has
// not transmitted yet. Data in flight is not limited. Errors are ignored, because the option only
// reduces latency.
func limitUnsent(_, _ string, c syscall.RawConn) error {
	return c.Control(func(fd uintptr) {
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpNotSentLowat, maxUnsentBytes)
	})
}
