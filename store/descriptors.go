package store

import (
	"errors"
	"os"
	"syscall"
	"time"
)

// maxReaders bounds the concurrent reads of a store's log. Each opens a segment, so without a bound
// many readers of a ledger could use up the file descriptors that writes need.
const maxReaders = 8

// How long, and how often, opening a file is retried while the process has no descriptor left.
const (
	descriptorWait  = 10 * time.Second
	descriptorPause = 20 * time.Millisecond
)

// openFile is os.OpenFile, but waits for a free file descriptor. A failed open has changed nothing,
// and the shortage usually passes, whereas an error would poison the store.
func openFile(name string, flag int, perm os.FileMode) (*os.File, error) {
	return awaitDescriptor(func() (*os.File, error) { return os.OpenFile(name, flag, perm) })
}

func awaitDescriptor[T any](open func() (T, error)) (T, error) {
	for waited := time.Duration(0); ; waited += descriptorPause {
		result, err := open()
		if !errors.Is(err, syscall.EMFILE) && !errors.Is(err, syscall.ENFILE) ||
			waited >= descriptorWait {
			return result, err
		}
		time.Sleep(descriptorPause)
	}
}
