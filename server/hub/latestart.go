package hub

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/wire"
)

// detectLateStart reports a gap in the events to the safety checker if a node's first frame has
// events from before the hub connected. The node replays its events since startup, but the hub may
// have missed the events of other nodes that caused them. For example, the checker would see a
// newly joined server receive entries, without having seen a leader create them, and would report a
// violation. Browser clients are not notified, because they have missed nothing.
func (in *ingest) detectLateStart(at, came raft.Time, items []wire.StreamItem) {
	if in.boot == 0 && len(items) > 0 && items[0].Event.At < at-came {
		in.hub.checker.Observe(&trace.Event{At: in.hub.given, Body: trace.Missed{Count: 1}})
	}
}
