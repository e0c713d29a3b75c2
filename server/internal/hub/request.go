package hub

import (
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// resultDelay is how long the hub holds back the result of a viewer's request, so that earlier
// events from the servers are published first. It is shorter than Lag, so the result still reaches
// viewers before their playback gets to that time.
const resultDelay = Lag / 2

// TellRequest publishes that a request is being sent to a server on behalf of a viewer, so that the
// web UI can show a receipt for it. The caller must call done once, with the result. The hub sets
// the result's Request.
func (h *Hub) TellRequest(request trace.Invoked) (done func(trace.Returned)) {
	var id trace.EventID // only the hub's goroutine uses it
	sentAt := time.Now()
	h.do(func() {
		h.pop(h.now(), 0) // earlier events go first
		id = h.nextID(trace.Supervisor)
		h.take(&trace.Event{ID: id, At: h.timeOf(sentAt), Body: request})
	})
	return func(result trace.Returned) {
		returnedAt := time.Now()
		h.do(func() {
			result.Request = id
			h.results = append(h.results, trace.Event{ID: trace.EventID{Node: trace.Supervisor},
				Cause: id, At: h.timeOf(returnedAt), Body: result})
		})
	}
}

// publishResults publishes the results of viewers' requests that arrived before a time.
func (h *Hub) publishResults(before raft.Time) {
	for len(h.results) > 0 && h.results[0].At < before {
		ev := h.results[0]
		h.results = h.results[1:]
		h.take(&ev)
	}
}
