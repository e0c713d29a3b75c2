package hub

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// polledLag is the playback delay that replaces Lag when the hub only polls the servers' status.
// Polling reveals no messages, so playback need not wait to learn whether a message was delivered.
const polledLag = 50 * raft.Millisecond

// Found publishes events that were derived by polling a server that has no event stream. It stamps
// them with the current time. The events of one server must carry that server's ID and increasing
// sequence numbers.
func (h *Hub) Found(events ...trace.Event) {
	if len(events) == 0 {
		return
	}
	h.do(func() {
		for i := range events {
			events[i].At = h.timeFor(events[i].Body)
			h.take(&events[i])
		}
	})
}
