package logstore

import (
	"errors"
	"os"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/internal/system/fileowner"
)

// maxReaders limits the number of concurrent log reads. Each read opens a segment file, so without
// a limit many ledger readers could exhaust the file descriptors that writes need.
const maxReaders = 8

// The timeout and the retry interval for opening a file while the process is out of file
// descriptors.
const (
	descriptorWait  = 10 * time.Second
	descriptorPause = 20 * time.Millisecond
)

// openFile is like fileowner.OpenFile, but retries while no file descriptor is available. That
// condition is usually temporary, whereas returning the error would make the store fail
// permanently.
func openFile(name string, flag int, perm os.FileMode) (*os.File, error) {
	return awaitDescriptor(func() (*os.File, error) { return fileowner.OpenFile(name, flag, perm) })
}

func awaitDescriptor[T any](open func() (T, error)) (T, error) {
	for waited := time.Duration(0); ; waited += descriptorPause {
		result, err := open()
		if (!errors.Is(err, syscall.EMFILE) && !errors.Is(err, syscall.ENFILE)) ||
			waited >= descriptorWait {
			return result, err
		}
		time.Sleep(descriptorPause)
	}
}
