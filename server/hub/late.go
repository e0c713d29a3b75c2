package hub

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/wire"
)

// noticeStart looks whether a node that is heard for the first time began before this hub did. It
// tells its first events even so, and they rest on what other nodes did when nobody listened. The
// checks must know that, or they take the entries of a server that has just joined for entries that
// no leader has made. Viewers have missed nothing, so they are told nothing.
func (in *ingest) noticeStart(at, came raft.Time, items []wire.StreamItem) {
	if in.boot == 0 && len(items) > 0 && items[0].Event.At < at-came {
		in.hub.checker.Observe(&trace.Event{At: in.hub.given, Body: trace.Missed{Count: 1}})
	}
}
