//go:build !windows

package logstore

import (
	"errors"
	"os"
	"syscall"
)

// syncDir fsyncs a directory, which makes its entries durable.
func syncDir(dir string) error {
	d, err := openFile(dir, os.O_RDONLY, 0)
	if err != nil {
		return err
	}
	if err := d.Sync(); err != nil {
		_ = d.Close() // report the fsync error
		return err
	}
	return d.Close()
}

// isNoSpace reports whether err means that the disk is full or the user's quota is exceeded.
func isNoSpace(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}
