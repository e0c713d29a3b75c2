package store

import (
	"errors"

	"golang.org/x/sys/windows"
)

// syncDir does nothing: Windows does not sync directories, and NTFS keeps a journal of their names.
func syncDir(string) error { return nil }

// noRoom reports whether the system says that there is no room, on the disk or for this user.
func noRoom(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err,
		windows.ERROR_HANDLE_DISK_FULL) ||
		errors.Is(err, windows.ERROR_DISK_QUOTA_EXCEEDED)
}

// inUse reports whether a file could not be removed because it is open. Access is denied while
// another program's removal is pending.
func inUse(err error) bool {
	return errors.Is(err, windows.ERROR_SHARING_VIOLATION) ||
		errors.Is(err, windows.ERROR_ACCESS_DENIED)
}
