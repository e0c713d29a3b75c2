package recording

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/raftarium/raftarium/internal/inuse"
	"github.com/raftarium/raftarium/raft/trace"
)

// Create creates or truncates a file for a recording with the header h, or for an export of it. If
// the events may contain the data of a live cluster, only the owner can read the file, as with a
// backup. That includes a simulation that started from the state of another cluster.
func Create(path string, h trace.Header) (*os.File, error) {
	if h.Kind == trace.Simulation && h.Origin != "moment" {
		return inuse.Create(path)
	}
	// OpenFile keeps the mode of an existing file. Devices and pipes are left as they are.
	info, err := os.Stat(path)
	if err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o077 != 0 {
		err := os.Chmod(path, info.Mode().Perm()&0o600)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("making the file private: %w; name a new file", err)
		}
	}
	return inuse.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
}
