package engine

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// health tracks which faults are in effect, because progress is required only without any.
type health struct {
	normal trace.Link
	faults map[fault]bool
}

// fault names a server that does not run, a link that is not normal, or a message that is held.
type fault struct {
	server, peer raft.NodeID
	message      trace.EventID
	copy         uint32
}

// observe reports whether an event begins or ends a fault, and until when that has an effect.
func (h *health) observe(ev *trace.Event) (changed bool, until raft.Time) {
	until = ev.At
	switch b := ev.Body.(type) {
	case trace.Crashed:
		h.set(fault{server: b.Node}, true)
	case trace.Paused:
		h.set(fault{server: b.Node}, true)
	case trace.Resumed:
		h.set(fault{server: b.Node}, false)
	case trace.Started:
		h.set(fault{server: ev.ID.Node}, false)
	case trace.LinkSet:
		h.set(fault{server: b.From, peer: b.To}, b.Link != h.normal)
	case trace.Rescheduled:
		h.set(fault{message: b.Msg, copy: b.Copy}, b.Due == 0)
		until = max(until, b.Due)
	case trace.Dropped:
		h.set(fault{message: b.Msg, copy: b.Copy}, false)
	default:
		return false, 0
	}
	return true, until
}

func (h *health) set(f fault, on bool) {
	if on {
		h.faults[f] = true
	} else {
		delete(h.faults, f)
	}
}

// AbnormalLinks returns the links that have a fault, as pairs of sender and receiver, in order.
func (s *Session) AbnormalLinks() (links [][2]raft.NodeID) {
	for from := range raft.NodeID(len(s.servers)) {
		for to := range raft.NodeID(len(s.servers)) {
			if to != 0 && s.health.faults[fault{server: from, peer: to}] {
				links = append(links, [2]raft.NodeID{from, to})
			}
		}
	}
	return links
}
