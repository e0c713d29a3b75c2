package hub

// Times in a stream are never negative, so time 0, the epoch, must precede all replayed events. It
// can move until the first event of a node is merged, or a viewer receives it in the header.

import (
	"time"

	"github.com/raftarium/raftarium/raft"
)

// fixEpoch moves the epoch before the oldest replayed event that has arrived, and makes it final.
// Later calls do nothing.
func (h *Hub) fixEpoch() {
	if h.isEpochFixed() {
		return
	}
	close(h.epochFixed)
	var age raft.Time
	for _, f := range h.held {
		age = max(age, -f.oldest)
	}
	if age == 0 {
		return
	}
	// A viewer that resumes recognizes its hub by the epoch. Moving by whole seconds keeps the
	// epochs of hubs distinct, even if they have received the same replays. One more second allows
	// for the time that the replay took to arrive.
	h.startedAt = (age/raft.Second + 2) * raft.Second
	h.epoch = h.epoch.Add(-time.Duration(h.startedAt) * time.Microsecond)
	h.header.Epoch = h.epoch.UnixMicro()
	for _, in := range h.ingests {
		in.lost += h.startedAt
	}
}

func (h *Hub) isEpochFixed() bool {
	select {
	case <-h.epochFixed:
		return true
	default:
		return false
	}
}

// awaitEpoch waits until the epoch is final, for at most replayWait. It returns at once unless
// Config.AwaitViewer is set.
func (h *Hub) awaitEpoch() {
	if !h.cfg.AwaitViewer {
		return
	}
	select {
	case <-h.epochFixed:
	case <-time.After(time.Duration(replayWait) * time.Microsecond):
	case <-h.ctx.Done():
	}
}
