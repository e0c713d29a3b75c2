package hub

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/wire"
)

// detectLateStart handles the first frame from a node that started before the hub connected to it.
// The node replays its earliest events, but those depend on events of other nodes that the hub has
// missed. The safety checker must be told about that gap. Otherwise it would report the entries of
// a newly joined server as entries that no leader has created. Browser clients have missed nothing,
// so they are not notified.
func (in *ingest) detectLateStart(at, came raft.Time, items []wire.StreamItem) {
	if in.boot == 0 && len(items) > 0 && items[0].Event.At < at-came {
		in.hub.checker.Observe(&trace.Event{At: in.hub.given, Body: trace.Missed{Count: 1}})
	}
}
