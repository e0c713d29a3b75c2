// Package inuse has variants of the functions of package os that wait while another program has
// the file open.
//
// Windows refuses to rename, replace or remove an open file, and may refuse to open it for writing.
// Virus scanners, indexers and backup programs open new files at any time, usually for less than a
// second. On other systems this happens only on a mounted Windows share.
//
// The go command's package robustio also retries, but it cannot open files, and its timeout of two
// seconds is too short for a server.
package inuse

import (
	"errors"
	"io/fs"
	"os"
	"time"
)

const (
	maxWait = 10 * time.Second
	// maxDeniedWait applies if opening a file fails with "access denied". That is temporary only
	// while the file's removal is pending, and usually means that a permission is missing.
	maxDeniedWait = time.Second
	retryInterval = 20 * time.Millisecond
)

// Retry calls op until it no longer fails because a file is in use, for at most 10 seconds. It
// returns the last result.
func Retry(op func() error) error { return retry(op, maxWait) }

func retry(op func() error, deniedWait time.Duration) error {
	for start := time.Now(); ; time.Sleep(retryInterval) {
		err := op()
		limit := maxWait
		if errors.Is(err, fs.ErrPermission) {
			limit = deniedWait
		}
		if !Is(err) || time.Since(start) >= limit {
			return err
		}
	}
}

// Rename is like os.Rename. If to is a directory, it returns fs.ErrExist on all systems.
func Rename(from, to string) error {
	return Retry(func() error {
		err := os.Rename(from, to)
		if Is(err) { // Windows reports an existing directory as "access denied" too
			if info, statErr := os.Lstat(to); statErr == nil && info.IsDir() {
				return &os.LinkError{Op: "rename", Old: from, New: to, Err: fs.ErrExist}
			}
		}
		return err
	})
}

// Remove is like os.Remove.
func Remove(name string) error { return Retry(func() error { return os.Remove(name) }) }

// RemoveAll is like os.RemoveAll.
func RemoveAll(path string) error { return Retry(func() error { return os.RemoveAll(path) }) }

// OpenFile is like os.OpenFile.
func OpenFile(name string, flag int, perm os.FileMode) (f *os.File, err error) {
	err = retry(func() error {
		f, err = os.OpenFile(name, flag, perm)
		return err
	}, maxDeniedWait)
	return f, err
}

// WriteFile is like os.WriteFile.
func WriteFile(name string, data []byte, perm os.FileMode) error {
	return retry(func() error { return os.WriteFile(name, data, perm) }, maxDeniedWait)
}
