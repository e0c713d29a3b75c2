//go:build !windows

package inuse

import (
	"errors"
	"syscall"
)

// Is reports whether err can mean that a file is open in another program.
func Is(err error) bool { return errors.Is(err, syscall.EBUSY) }
