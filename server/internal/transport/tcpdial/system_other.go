//go:build !windows

package tcpdial

import "net"

// forSystem returns the dialer unchanged. Only Windows retries a refused connection before it
// reports the error.
func forSystem(d *net.Dialer) Func { return d.DialContext }
