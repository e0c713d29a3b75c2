package hub

import (
	"encoding/json"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/raft"
)

// Besides the binary frames with events, the hub can send JSON text frames with supplementary data,
// called asides. A browser opts in with the query parameter "aside" in its websocket URL. Other
// clients do not, and never receive text frames.

// aside is a JSON message with supplementary data, which the hub sends to browsers as a websocket
// text frame. For compatibility, fields may be added but never removed or changed.
type aside struct {
	// Past holds the entries of the event history that are new or have been updated.
	Past     []history.Event `json:"past,omitempty"`
	Measured []metricSample  `json:"measured,omitempty"`
	// Groups lists the names of the cluster's Raft groups, if the cluster has more than one.
	// wire.GroupPath returns the URL path at which a browser can watch each group.
	Groups []string `json:"groups,omitempty"`
}

// historyInterval is the minimum time between two updates of the event history. Without it, a
// server that has no quorum would cause many updates with its failed elections. It is less than
// Lag, so that an update arrives before its event is shown.
const historyInterval = 250 * raft.Millisecond

// mergeHistory adds events of a node's history to the hub's, converted to the hub's clock. It holds
// them until the node's first frame has shown how far its clock is off.
func (in *ingest) mergeHistory(events []history.Event) {
	in.unmerged = append(in.unmerged, events...)
	if in.clock.begun && len(in.unmerged) > 0 {
		in.hub.past.Merge(in.unmerged, in.clock.offset())
		in.unmerged = nil
	}
}

// sendAside queues a JSON text frame for a browser client, if the client has opted in. If the
// client's queue is full, the frame is dropped; the client catches up when it next receives the
// full state (a key frame).
func (v *viewer) sendAside(text []byte) {
	if v.asides {
		v.offer(item{frame: text, text: true})
	}
}

func encodeAside(a aside) []byte {
	text, err := json.Marshal(a)
	if err != nil {
		panic(err) // encoding these types cannot fail
	}
	return text
}

// broadcastHistory sends the new entries of the event history to all browser clients.
func (h *Hub) broadcastHistory(now raft.Time) {
	if len(h.viewers) == 0 || now < h.pastNext {
		return
	}
	events, seq := h.past.Since(h.pastTold)
	if len(events) == 0 {
		return
	}
	h.pastTold, h.pastNext = seq, now+historyInterval
	text := encodeAside(aside{Past: events})
	for _, v := range h.viewers {
		v.sendAside(text)
	}
}

// sendAllAsides sends the complete event history, the retained metrics and the group names to one
// browser client.
func (h *Hub) sendAllAsides(v *viewer) {
	a := aside{Measured: slices.Concat(h.gauges.rounds...)}
	a.Past, _ = h.past.Since(0)
	if h.cfg.Groups != nil {
		a.Groups = h.cfg.Groups()
	}
	if v.asides && len(a.Past)+len(a.Measured)+len(a.Groups) > 0 {
		v.sendAside(encodeAside(a))
	}
}
