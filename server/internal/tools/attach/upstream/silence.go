package upstream

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// silenceDelay is how long the next server's hub has to report on a server that the relay has lost.
const silenceDelay = 1500 * raft.Millisecond

// lostServers holds the time at which the relay lost each server that it was reading from. The hub
// of the next server usually starts only then. It has never heard from the lost server, and so does
// not report it as silent. The page would keep showing it as healthy, and possibly as a leader.
type lostServers map[raft.NodeID]raft.Time

// silent removes and returns the disconnected servers that have sent no events for silenceDelay.
func (l lostServers) silent(events []trace.Event, now raft.Time) (ids []raft.NodeID) {
	for i := range events {
		if s, ok := events[i].Body.(trace.Silent); ok {
			delete(l, s.Node)
		} else if events[i].How != trace.Inferred {
			delete(l, events[i].ID.Node)
		}
	}
	for id, since := range l {
		if now-since >= silenceDelay {
			ids = append(ids, id)
			delete(l, id)
		}
	}
	return ids
}
