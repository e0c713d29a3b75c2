package hints

import (
	"errors"
	"net"
	"os"
)

// Listen says what can be done when nothing can listen at an address; empty when that is not known.
// inUse is what to do when another process listens there.
func Listen(err error, inUse string) string {
	var op *net.OpError
	if !errors.As(err, &op) || op.Op != "listen" {
		return ""
	}
	switch {
	case errors.Is(err, addressInUse):
		return "another process listens there: " + inUse
	case errors.Is(err, addressNotHere):
		return "this machine does not have that address"
	case errors.Is(err, os.ErrPermission):
		return "the system does not allow it: ports below 1024 may need more rights"
	}
	return ""
}
