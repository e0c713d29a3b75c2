package hub

import (
	"encoding/json"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/events/history"
)

// Pages are told some things beside the events, in texts that hold JSON. Only those with ?aside in
// the address of their websocket get them: older pages and other viewers do not ask.

// aside is such a text. Fields only come to it.
type aside struct {
	// important events that are new, or have changed
	Past     []history.Event `json:"past,omitempty"`
	Measured []measured      `json:"measured,omitempty"`
	// Groups are the names of the cluster's Raft groups, if it has several. A group is watched at
	// wire.GroupPath.
	Groups []string `json:"groups,omitempty"`
}

// pastPause is the time between two texts about the past. A server without a quorum tries again
// several times a second, and nobody reads that fast.
const pastPause = raft.Second

// tellAside puts a text into the queue of a viewer that has asked for such. One that is too slow
// misses it, and gets all with its next key frame.
func (v *viewer) tellAside(text []byte) {
	if v.asides {
		v.offer(item{frame: text, text: true})
	}
}

func encodeAside(a aside) []byte {
	text, err := json.Marshal(a)
	if err != nil {
		panic(err) // numbers and texts always have a form
	}
	return text
}

// tellPast tells the viewers what is new of the past.
func (h *Hub) tellPast(now raft.Time) {
	if len(h.viewers) == 0 || now < h.pastNext {
		return
	}
	events, told := h.past.Since(h.pastTold)
	if len(events) == 0 {
		return
	}
	h.pastTold, h.pastNext = told, now+pastPause
	text := encodeAside(aside{Past: events})
	for _, v := range h.viewers {
		v.tellAside(text)
	}
}

// tellAll tells a viewer all that is known of the past, and which groups there are.
func (h *Hub) tellAll(v *viewer) {
	a := aside{Measured: slices.Concat(h.gauges.rounds...)}
	a.Past, _ = h.past.Since(0)
	if h.cfg.Groups != nil {
		a.Groups = h.cfg.Groups()
	}
	if v.asides && len(a.Past)+len(a.Measured)+len(a.Groups) > 0 {
		v.tellAside(encodeAside(a))
	}
}
