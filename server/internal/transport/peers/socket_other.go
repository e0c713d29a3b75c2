//go:build !linux

package peers

import "syscall"

// keepUnsentShort does something on Linux alone.
func keepUnsentShort(_, _ string, _ syscall.RawConn) error { return nil }
