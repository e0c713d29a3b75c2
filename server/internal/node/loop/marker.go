package loop

// This file creates the server's data marker at the time that package founders requires.

import (
	"sync/atomic"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/founders"
)

// markerState tracks a data marker that is yet to be created.
type markerState struct {
	firstWrite atomic.Uint64 // the ID of the first write that needs the marker; 0 before that
	attempted  bool          // after Start, only the committer's goroutine accesses it
}

// noteWriteForMarker is called on the node loop before a write is submitted to the store.
func (n *Node) noteWriteForMarker(w *raft.Write) {
	if n.NewMarker != "" && founders.NeedsMarker(w) {
		n.marker.firstWrite.CompareAndSwap(0, uint64(w.ID))
	}
}

// markAfterWrite creates the marker if a write up to the given one needs it. The committer calls it
// when those writes are durable, and before the core learns of that.
func (n *Node) markAfterWrite(durable raft.WriteID) {
	if first := raft.WriteID(n.marker.firstWrite.Load()); first != 0 && first <= durable {
		n.createMarker()
	}
}

// createMarker tries once to create Config.NewMarker. A failure does not stop the server, because
// a folder with settings is often read-only.
func (n *Node) createMarker() {
	if n.NewMarker == "" || n.marker.attempted {
		return
	}
	n.marker.attempted = true

	if err := founders.WriteMarker(n.FS, n.NewMarker); err != nil {
		n.reporter.log.Warn("could not create the data marker, so this server would take an "+
			"empty data directory for a first start; let it write to the marker's folder, or "+
			"create that file yourself", "file", n.NewMarker, "err", err.Error())
	}
}
