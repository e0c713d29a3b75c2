//go:build linux || darwin || freebsd || netbsd || openbsd || dragonfly

package logstore

import (
	"errors"
	"os"
	"syscall"
	"time"
)

// Who looks has a lock for no longer than it takes to give it back. It is waited for, but not for
// ever: it may have been stopped just then.
const (
	lookTime = time.Millisecond
	lookMost = 1000 // times
)

// flock takes a file for this open file alone; a second open in the same process is refused too.
func flock(f *os.File) error {
	for range lookMost {
		err := tryLock(f, syscall.LOCK_EX)
		if !errors.Is(err, ErrHeld) {
			return err
		}
		if err := flockShared(f); err != nil {
			return err // somebody has it who writes
		}
		if err := tryLock(f, syscall.LOCK_UN); err != nil {
			return err
		}
		time.Sleep(lookTime)
	}
	return ErrHeld
}

// flockShared takes a file together with others who only look.
func flockShared(f *os.File) error { return tryLock(f, syscall.LOCK_SH) }

// Close releases the lock. Closing the file is not enough: a child process that another goroutine
// has just forked shares the lock until its exec.
func (l lockedFile) Close() error {
	return errors.Join(tryLock(l.File, syscall.LOCK_UN), l.File.Close())
}

func tryLock(f *os.File, how int) error {
	err := syscall.Flock(int(f.Fd()), how|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return ErrHeld
	}
	return err
}
