package hub

import (
	"slices"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A node that has recorded few events replays all of them to each hub that connects. Times in the
// merged stream never decrease, so a replayed event that is merged late would appear to be new.
// This file prevents that in two ways:
//
//   - A new hub waits for the replays of all nodes, and merges them before any new event. It moves
//     its time 0 before the oldest of them, so that they keep their times; see epoch.go.
//   - A replay that arrives after that is replaced by the key frame that ends it. Its important
//     events still reach viewers with their real times, through the event history.
const (
	// connectGrace is how long a new hub waits for its first event and its first viewer.
	connectGrace = 3 * raft.Second
	// replayWait is how long the first replay waits for those of the other nodes.
	replayWait = raft.Second
	// maxReplayDelay is how far an event from the hub's lifetime may be moved forward. It covers
	// the time that the hub needs to reconnect to a restarted node.
	maxReplayDelay = 2 * raft.Second
	// maxReplayAge is the age of the oldest replay that is merged. The node's clock may have been
	// set since an older one was recorded.
	maxReplayAge = 24 * 60 * 60 * raft.Second
)

// heldFrame is a node's frame that waits for the replays of the other nodes.
type heldFrame struct {
	from   *ingest
	came   raft.Time // since the hub's start
	oldest raft.Time // the time of its first new event, or 0; negative if before the epoch
	items  []framing.StreamItem
}

// connecting reports whether a new hub is still waiting for its first events. Time must not advance
// yet.
func (h *Hub) connecting(now raft.Time) bool {
	for _, in := range h.ingests {
		if in.boot != 0 {
			return false
		}
	}
	return len(h.held) > 0 || (len(h.ingests) > 0 && now-h.startedAt < connectGrace)
}

// timeFor returns the timestamp for an event that does not come from a node's stream. This is
// normally the current time. Read results get h.given instead, so that they do not advance the
// hub's time. So do measurements while the hub is still connecting or has events to merge.
func (h *Hub) timeFor(body trace.Body) raft.Time {
	if body.Kind() == trace.KindReturned {
		return h.given
	}
	if body.Kind() == trace.KindMeasured && (h.connecting(h.now()) || h.merger.Held() > 0) {
		return h.given
	}
	return h.now()
}

// take merges a node's frame, or holds it until the other nodes have sent their replays. The node
// sent the frame at the time sent by its own clock, and it arrived at the hub's time came.
func (in *ingest) take(sent, came raft.Time, items []framing.StreamItem) {
	h, first := in.hub, !in.clock.begun
	in.tune(sent, came)
	in.contacted = true

	unseen := slices.IndexFunc(items, func(it framing.StreamItem) bool {
		return it.Event.ID.Boot != in.boot || it.Event.ID.N > in.heard
	})

	hold, oldest := len(h.held) > 0, raft.Time(0)
	if first && unseen >= 0 {
		oldest = items[unseen].Event.At - sent + came
		isReplay, late := oldest < h.startedAt, h.isTooLate(oldest)
		if in.boot == 0 && (isReplay || late) {
			// The hub may have missed the events of other nodes that caused these. For example, the
			// checker would see a new server receive entries that no leader has created.
			h.checker.Observe(&trace.Event{At: h.given, Body: trace.Missed{Count: 1}})
		}

		if late {
			items, oldest = fromKeyFrame(items), 0
		}
		// in.boot is 0 if the hub has not accepted any event of this node yet. If the node's events
		// then start with a key frame, the node has no replay that can be merged.
		if in.boot == 0 && items[0].Event.Body.Kind() == trace.KindKeyFrame {
			h.dropReplays()
		}
		hold = hold || (isReplay && !late && h.connecting(came))
	}

	if hold {
		h.held = append(h.held, heldFrame{in, came - h.startedAt, oldest, items})
		return
	}

	h.fixEpoch()
	in.push(items)
}

// dropReplays replaces the held replays by their key frames, because a node has none. Viewers would
// otherwise see a period without that node, in which the cluster may seem to have had no leader.
func (h *Hub) dropReplays() {
	if h.isEpochFixed() {
		return
	}
	for i := range h.held {
		if f := &h.held[i]; f.oldest < 0 {
			f.items, f.oldest = fromKeyFrame(f.items), 0
		}
	}
	h.fixEpoch()
}

// isTooLate reports whether a replay that starts at the given time can no longer be merged.
func (h *Hub) isTooLate(oldest raft.Time) bool {
	switch {
	case h.given > 0:
		return oldest < max(h.startedAt, h.given-maxReplayDelay)
	case h.isEpochFixed():
		return oldest < 0
	}
	return oldest < -maxReplayAge
}

// fromKeyFrame returns the first key frame and the items after it, or all items if there is none.
func fromKeyFrame(items []framing.StreamItem) []framing.StreamItem {
	return items[max(0, slices.IndexFunc(items, func(it framing.StreamItem) bool {
		return it.Event.Body.Kind() == trace.KindKeyFrame
	})):]
}

// mergeReplays merges the held frames once every node has sent a frame or has failed to connect.
func (h *Hub) mergeReplays() {
	if len(h.held) == 0 {
		return
	}

	uptime := h.now() - h.startedAt
	for _, in := range h.ingests {
		if !in.contacted && uptime < h.held[0].came+replayWait {
			return
		}
	}

	h.fixEpoch()
	if h.cfg.AwaitViewer && len(h.viewers) == 0 && uptime < connectGrace {
		return
	}

	for _, f := range h.held {
		f.from.push(f.items)
	}

	// A replayed receipt must not wait for the send event of a node that is not connected, or new
	// events would overtake it.
	for _, f := range h.held {
		for i := range f.items {
			d, ok := f.items[i].Event.Body.(trace.Delivered)
			if from := h.ingests[d.Msg.Node]; ok && (from == nil || from.boot == 0 || !from.up) {
				h.merger.EndStream(trace.Stream{Node: d.Msg.Node, Boot: d.Msg.Boot})
			}
		}
	}

	h.held = nil
}
