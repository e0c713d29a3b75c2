package recording

import (
	"io/fs"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/outfile"
)

// Mode returns the file mode for a recording with the header h, or for an export of it. If the
// events may contain the data of a live cluster, only the owner can read the file, as with a
// backup. That includes a simulation that started from the state of another cluster.
func Mode(h trace.Header) fs.FileMode {
	if h.Kind == trace.Simulation && h.Origin != "moment" {
		return outfile.Shared
	}
	return outfile.Private
}
