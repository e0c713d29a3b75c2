// Package boundedfile reads a whole file that a user has named, up to a limit. A wrong name, such
// as that of a disk image or of /dev/zero, then cannot exhaust the memory.
package boundedfile

import (
	"fmt"
	"io"
	"os"
)

// TooLongError reports that a file has more than Limit bytes.
type TooLongError struct {
	Path  string
	Limit int
}

// Error implements error.
func (e *TooLongError) Error() string {
	return fmt.Sprintf("%s is longer than the %d bytes allowed", e.Path, e.Limit)
}

// Read is like os.ReadFile, but returns a *TooLongError if the file has more than limit bytes. It
// counts the bytes that it reads, because pipes and devices report no size.
func Read(path string, limit int) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // it was only read

	b, err := io.ReadAll(io.LimitReader(f, int64(limit)+1))
	if err != nil {
		return nil, err
	}
	if len(b) > limit {
		return nil, &TooLongError{Path: path, Limit: limit}
	}
	return b, nil
}
