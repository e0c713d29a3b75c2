package hub

import (
	"bytes"
	"time"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/hub/timeseries"
)

// polledLag is the playback delay that replaces Lag when the hub only polls the servers' status.
// Polling reveals no messages, so playback need not wait to learn whether a message was delivered.
const polledLag = 50 * raft.Millisecond

// Found publishes events that were derived by polling a server that has no event stream. It stamps
// them with the current time. The events of one server must carry that server's ID and increasing
// sequence numbers. An event that holds an entry of the event history is only added to that.
func (h *Hub) Found(events ...trace.Event) {
	if len(events) == 0 {
		return
	}
	h.do(func() {
		for i := range events {
			if e, isHistory := history.FromTrace(&events[i]); isHistory {
				h.past.Merge([]history.Event{e}, 0)
				continue
			}
			events[i].At = h.timeFor(events[i].Body)
			h.take(&events[i])
		}
	})
}

// FoundMetrics adds one scrape of the servers' metrics, in the Prometheus text format, to the
// charts of the web UI. A server that did not respond is missing from texts. After the first call,
// the hub no longer scrapes the servers itself.
func (h *Hub) FoundMetrics(texts map[raft.NodeID][]byte) {
	readings := map[raft.NodeID]*timeseries.Reading{}
	for id, text := range texts {
		if r, err := timeseries.Read(bytes.NewReader(text), time.Now()); err == nil {
			readings[id] = r
		}
	}

	h.do(func() {
		h.gauges.isFed = true
		h.recordScrape(readings)
	})
}
