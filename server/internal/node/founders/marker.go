package founders

// This file implements the data marker (rule 28). An empty directory looks the same at the first
// start and after the loss of a disk or a mount. The marker is a file outside that directory whose
// existence shows that the server has stored an entry of the cluster.
//
// A server creates the marker after its first entry is durable, and before it acknowledges that
// entry. In the opposite order, a crash could leave markers in a cluster that has no entry yet, and
// that cluster could never elect a leader. Every committed entry is on a quorum of servers with a
// marker, so no election for an empty log can be won.

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/store"
)

const markerText = `The server has stored data of the cluster that this file is named after.
While this file exists, that server does not help to start an empty cluster.
Delete it only to start over without the data.
`

// MarkerPath returns the path of a server's data marker in dir. The name includes the server and
// the cluster, because several servers may share the folder, and a restore changes the UUID.
func MarkerPath(dir string, id raft.NodeID, cluster uuid.UUID) string {
	return filepath.Join(dir, fmt.Sprintf("has-data-%v-%v", id, cluster))
}

// HasMarker reports whether a data marker exists. A marker that cannot be opened counts.
func HasMarker(fsys store.FS, path string) bool {
	file, err := fsys.Open(path)
	if err == nil {
		_ = file.Close() // nothing was written
	}
	return !errors.Is(err, fs.ErrNotExist)
}

// WriteMarker creates a data marker durably.
func WriteMarker(fsys store.FS, path string) error {
	return metafile.Replace(fsys, path, []byte(markerText))
}

// NeedsMarker reports whether the data marker must exist before a write counts as saved.
func NeedsMarker(w *raft.Write) bool { return len(w.Entries) > 0 || w.Finish != nil }

// isMissingData reports whether the server is empty, although its marker shows that it has had
// data.
func (g *Gate) isMissingData() bool { return g.settings.Marker != "" && !g.hasData() }

// DescribeMissingData explains why a server with a data marker and an empty directory waits, and
// how the wait ends.
//
// The text tells the operator to stop all empty servers before mounting any volume. Empty servers
// vote for any member with data, so they could elect one that lacks acknowledged writes.
func DescribeMissingData(id raft.NodeID, dir, marker string) string {
	return fmt.Sprintf("%v has stored data before, but its data directory %s is empty. It waits "+
		"for a member that has the data, and will not start an empty cluster. If volumes are not "+
		"mounted: stop every server that lacks its volume, and then follow the advice of "+
		"'raftarium doctor DIR' for each. If the data is lost: restore a backup. To start over "+
		"without the data: stop all servers, delete %s and the other servers' has-data files, "+
		"and start the servers again", id, dir, marker)
}
