//go:build !linux

package slowdisk

import (
	"errors"
	"syscall"
)

// New returns an error, because only Linux has seccomp.
func New() (*Disk, error) { return nil, errors.New("delaying syncs needs Linux") }

func childAttributes() *syscall.SysProcAttr { return nil }
