package hub

// A message is in flight until its receiver reports it. This file forgets the messages for which
// that report will never reach the hub.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxFlightTime is how long the hub waits for a message's report, beyond the delay of its link.
const maxFlightTime = 10 * raft.Second

// forgetFlights removes the orphaned messages. Viewers learn of that from the next key frame.
func (h *Hub) forgetFlights() {
	h.state.Flights = slices.DeleteFunc(h.state.Flights, func(f trace.Flight) bool {
		return h.replayedFlight(f) || h.orphanedFlight(f)
	})
}

// replayedFlight reports whether a message was sent before the hub started, and no node's replay
// had its arrival. A receiver that is down, has restarted or has run for long cannot replay it.
func (h *Hub) replayedFlight(f trace.Flight) bool {
	return f.Fate == trace.Flying && f.SentAt <= h.startedAt && h.given > h.startedAt && h.streams()
}

// orphanedFlight reports whether the delivery report of a message has timed out. The timeout is
// shorter if the receiver is down or unreachable.
func (h *Hub) orphanedFlight(f trace.Flight) bool {
	if f.Fate != trace.Flying || !h.streams() {
		return false
	}
	to, link := h.state.Node(f.Message.To), h.state.Link(f.Message.From, f.Message.To)
	overdue := h.given - f.SentAt - link.Delay - link.Jitter
	isDown := to != nil && to.Known && !to.Alive
	isUnreachable := to != nil && to.Silent
	switch {
	case link.Clog || (to != nil && to.Paused):
		return false
	case isDown || isUnreachable:
		return overdue > silence
	}
	return overdue > maxFlightTime
}
