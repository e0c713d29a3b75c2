//go:build !windows

package tcpdial

import "net"

// forSystem changes nothing, because other systems report the first refusal.
func forSystem(d *net.Dialer) Func { return d.DialContext }
