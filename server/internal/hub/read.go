package hub

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxPendingReads limits how many read results can wait for their request to appear in the event
// stream.
const maxPendingReads = 64

// read is the result of reading a key at a log index.
type read struct {
	key, value string
	index      raft.Index
}

// TellRead publishes the result of a read that was made on behalf of a browser client. The event
// stream of a server reports that a read was served, but not its value. An empty value means that
// the key does not exist.
func (h *Hub) TellRead(key, value string, index raft.Index) {
	h.do(func() {
		if len(h.reads) >= maxPendingReads {
			h.reads = slices.Delete(h.reads, 0, 1)
		}
		h.reads = append(h.reads, read{key, value, index})
		h.publishReads()
	})
}

// publishReads publishes each pending read result once the event stream shows that its request has
// completed. Results are matched to requests by key and log index. That is precise enough, because
// all reads of a key at the same index return the same value.
func (h *Hub) publishReads() {
	for i := 0; i < len(h.reads); i++ {
		r := h.reads[i]
		k := slices.IndexFunc(h.state.Requests, func(q trace.Request) bool {
			return q.Op == "get" && q.Key == r.key && q.Index == r.index &&
				q.Outcome == raft.OutcomeOK
		})
		if k < 0 {
			continue
		}
		h.reads = slices.Delete(h.reads, i, i+1)
		i--
		h.tell(trace.Supervisor, trace.Returned{Request: h.state.Requests[k].ID,
			Outcome: raft.OutcomeOK, Index: r.index, Value: r.value})
	}
}
