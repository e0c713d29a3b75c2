//go:build !linux || race || msan

package rawtcp

import "net"

// wrap returns c. Only Linux has stable numbers for system calls, and the race detector and the
// memory sanitizer need to see reads and writes.
func wrap(c net.Conn) net.Conn { return c }
