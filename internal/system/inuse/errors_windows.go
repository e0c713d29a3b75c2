package inuse

import (
	"errors"

	"golang.org/x/sys/windows"
)

// Is reports whether err can mean that a file is open in another program. Windows returns "access
// denied" for the open target of a rename, for a directory that contains an open file, and for a
// file whose removal is pending.
func Is(err error) bool {
	return errors.Is(err, windows.ERROR_SHARING_VIOLATION) ||
		errors.Is(err, windows.ERROR_ACCESS_DENIED) ||
		errors.Is(err, windows.ERROR_USER_MAPPED_FILE)
}
