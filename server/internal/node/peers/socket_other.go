//go:build !linux

package peers

import "syscall"

// limitUnsent does nothing on this platform. See socket_linux.go.
func limitUnsent(_, _ string, _ syscall.RawConn) error { return nil }
