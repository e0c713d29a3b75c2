package trace

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// Unnumbered is a flag in a message ID. It is set if the sender's Raft library cannot attach an ID
// to its messages. The other bits are then a checksum of the message's contents, which the sender
// and the receiver compute independently. A Merger uses the checksum to match the Delivered event
// with its Sent event.
const Unnumbered = 1 << 63

// unpaired is a Sent event that has not been matched with a Delivered event yet.
type unpaired struct {
	id       EventID
	at       raft.Time
	from, to raft.NodeID
	sum      uint64
}

// maxUnpaired and pairTime limit the number and the age of unmatched Sent events. Messages beyond
// these limits are assumed to be lost.
const (
	maxUnpaired = 4096
	pairTime    = 10 * raft.Second
	pairSlack   = 100 * raft.Millisecond // the maximum delay with which a program reports a send
)

// firstSynthetic is the first event number for Sent events that the Merger synthesizes. It is above
// any event number that a server reports.
const firstSynthetic = 1 << 62

// numberSent handles a Sent event whose message ID is a checksum. It queues the event for matching,
// and replaces the checksum with the event's number.
func (m *Merger) numberSent(ev *Event) {
	b, ok := ev.Body.(Sent)
	if !ok || b.Message.ID < Unnumbered {
		return
	}
	old := 0
	for old < len(m.unpaired) && m.unpaired[old].at < ev.At-pairTime {
		old++
	}
	if len(m.unpaired)-old == maxUnpaired {
		old += maxUnpaired / 4
	}
	m.unpaired = append(slices.Delete(m.unpaired, 0, old),
		unpaired{ev.ID, ev.At, b.Message.From, b.Message.To, b.Message.ID})
	b.Message.ID = ev.ID.N
	ev.Body = b
}

// pairOf returns the index in m.unpaired of the send that matches the received message p, or -1.
// Identical messages such as heartbeats may be lost, so it chooses the most recent match.
func (m *Merger) pairOf(p *pushed) int {
	for k := len(m.unpaired) - 1; k >= 0; k-- {
		s := &m.unpaired[k]
		if s.sum == p.receipt.ID && s.from == p.receipt.From && s.to == p.receipt.To {
			return k
		}
	}
	return -1
}

// mayPair reports whether the Sent event for the received message p may still arrive. That is the
// case if the sender has an event stream, and the newest event of that stream is less than
// pairSlack later than p. Closed streams count too, because the sender may reconnect.
func (m *Merger) mayPair(p *pushed) bool {
	sender := Event{ID: EventID{Node: p.receipt.From}}
	known := false
	for _, s := range m.streams {
		if s.id.Node == p.receipt.From {
			known, sender.At = true, max(sender.At, s.newest)
		}
	}
	return known && m.timeOf(&sender) < m.timeOf(&p.ev)+pairSlack
}

// pair links the received message p to its Sent event. If there is no such event, it synthesizes
// one and returns it.
func (m *Merger) pair(p *pushed, at raft.Time) (made *Event) {
	var id EventID
	if k := m.pairOf(p); k >= 0 {
		id = m.unpaired[k].id
		m.unpaired = slices.Delete(m.unpaired, k, k+1)
	} else {
		id = EventID{Node: p.receipt.From, Boot: 1, N: firstSynthetic + m.made}
		m.made++
		// Streams are sorted by boot number, so the last match is the newest.
		for _, s := range m.streams {
			if s.id.Node == id.Node {
				id.Boot = s.id.Boot
			}
		}
		ev := inferSent(id, p, at)
		made = &ev
	}
	if b, ok := p.ev.Body.(Delivered); ok {
		b.Msg = id
		p.ev.Body = b
	}
	return made
}
