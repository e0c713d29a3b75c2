package logstore

import (
	"errors"

	"golang.org/x/sys/windows"
)

// syncDir does nothing, because Windows cannot fsync a directory. NTFS journals directory changes
// instead.
func syncDir(string) error { return nil }

// isNoSpace reports whether err means that the disk is full or the user's quota is exceeded.
func isNoSpace(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err,
		windows.ERROR_HANDLE_DISK_FULL) ||
		errors.Is(err, windows.ERROR_DISK_QUOTA_EXCEEDED)
}
