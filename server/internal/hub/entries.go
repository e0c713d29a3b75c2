package hub

// This file decides which key frames have the contents of old log entries.
//
// A viewer that joins or has a gap always gets them. By default they are also in every periodic key
// frame, so that a reader can start a new file at one. That costs up to keyBodies bytes every few
// seconds, so a viewer that remembers entries itself declines them with viewerconn.LeanParameter.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// newestEntries returns the entries with the highest indexes that fit in a key frame, newest first.
// The order of their arrival does not show which are newest, because a server that is far behind
// reports its entries when it starts.
func (h *Hub) newestEntries() []raft.Entry {
	entries := h.bodies.Newest(trace.BodiesLimit)
	slices.SortStableFunc(entries, func(a, b raft.Entry) int {
		return cmp.Compare(b.Index, a.Index)
	})

	const overhead = 8 // bytes, as in trace.Bodies.Newest
	count := 0
	for budget := keyBodies; count < len(entries) && budget > 0; count++ {
		budget -= len(entries[count].Data) + overhead
	}
	return slices.Clone(entries[:count]) // a viewer's errand may keep the result for a while
}

// wantsEntries reports whether the viewer's next periodic key frame must have old entries.
func (v *viewer) wantsEntries() bool { return !v.lean || v.mayLackEntries }

// withEntries returns the pending events with the newest entries in their periodic key frame. It
// returns nil if they have no such key frame, or if no viewer wants the entries.
func (h *Hub) withEntries() []byte {
	if h.periodicKey.None() || !slices.ContainsFunc(h.viewers, (*viewer).wantsEntries) {
		return nil
	}

	var decoder trace.Decoder
	var encoder trace.Encoder
	var events []byte
	for rest := h.frame; len(rest) > 0; {
		var ev trace.Event
		var err error
		if rest, err = decoder.Next(rest, &ev); err != nil {
			return nil // unreachable, because the hub has encoded these events itself
		}
		if key, ok := ev.Body.(trace.KeyFrame); ok && ev.ID == h.periodicKey {
			key.Bodies = h.newestEntries()
			ev.Body = key
			ev = withinEventSize(ev)
		}
		events = encoder.Append(events, &ev)
	}
	return events
}
