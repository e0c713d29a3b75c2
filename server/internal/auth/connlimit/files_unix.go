//go:build unix

package connlimit

import (
	"errors"
	"os"
	"syscall"
)

// FileLimit returns how many files the process may have open (RLIMIT_NOFILE).
func FileLimit() int {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return maxFiles
	}
	return int(min(limit.Cur, maxFiles))
}

// FilesInUse returns how many files the process has open, or an estimate if the system does not
// list them.
func FilesInUse() int {
	open, _ := os.ReadDir("/dev/fd")
	return max(len(open), usualFiles)
}

// outOfFiles reports whether err means that no file descriptor is left.
func outOfFiles(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
}
