// Package filelock locks an open file against other processes. The operating system releases the
// lock when the process exits or crashes.
package filelock

import "errors"

// ErrLocked is returned by Lock if the file is already locked.
var ErrLocked = errors.New("another process has locked it")
