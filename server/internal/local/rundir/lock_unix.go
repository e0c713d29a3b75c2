//go:build unix

package rundir

import (
	"errors"
	"os"
	"syscall"
)

// lockFile takes an exclusive lock on f without blocking. Closing f releases the lock.
func lockFile(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return errLocked
	}
	return err
}
