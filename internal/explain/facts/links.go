package facts

import (
	"slices"
	"sort"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// TotalLoss is the value of trace.Link.Loss at which every message is lost.
const TotalLoss = 1_000_000

// Link returns one direction of a link. A link that was never set has the loss of s.Settings.
func Link(s *trace.State, from, to raft.NodeID) trace.Link {
	i := sort.Search(len(s.Links), func(i int) bool {
		l := &s.Links[i]
		return l.From > from || (l.From == from && l.To >= to)
	})
	if i < len(s.Links) && s.Links[i].From == from && s.Links[i].To == to {
		return s.Links[i].Link
	}
	return trace.Link{Loss: s.Settings.Loss}
}

// Blocked reports whether a link delivers nothing: it is cut, is clogged or loses every message.
func Blocked(l trace.Link) bool { return l.Cut || l.Clog || l.Loss >= TotalLoss }

// Delivers reports whether the network carries messages in one direction, whether or not the two
// servers are running.
func Delivers(s *trace.State, from, to raft.NodeID) bool {
	return from == to || !Blocked(Link(s, from, to))
}

// Linked reports whether the network carries messages in both directions.
func Linked(s *trace.State, a, b raft.NodeID) bool { return Delivers(s, a, b) && Delivers(s, b, a) }

// Reaches reports whether a server can get a reply from a peer: the peer is running, and the two
// are linked. A server always reaches itself.
func Reaches(s *trace.State, id, peer raft.NodeID) bool {
	return id == peer || (Running(Node(s, peer)) && Linked(s, id, peer))
}

// Reached returns those of the peers that a server reaches.
func Reached(s *trace.State, id raft.NodeID, peers []raft.NodeID) []raft.NodeID {
	return Select(peers, func(peer raft.NodeID) bool { return Reaches(s, id, peer) })
}

// Unheard returns those of the peers that receive a server's messages, but cannot reply to it.
func Unheard(s *trace.State, id raft.NodeID, peers []raft.NodeID) []raft.NodeID {
	return Select(peers, func(peer raft.NodeID) bool {
		return Running(Node(s, peer)) && Delivers(s, id, peer) && !Delivers(s, peer, id)
	})
}

// Isolated reports whether there are other servers, and all links to and from them are cut. Other
// faults of a link do not count, because reconnecting a server does not repair them.
func Isolated(s *trace.State, id raft.NodeID) bool {
	for i := range s.Nodes {
		if peer := s.Nodes[i].ID; peer != id && !(Link(s, id, peer).Cut && Link(s, peer, id).Cut) {
			return false
		}
	}
	return len(s.Nodes) > 1
}

// Select returns the IDs that match, in a new slice.
func Select(ids []raft.NodeID, matches func(raft.NodeID) bool) (found []raft.NodeID) {
	for _, id := range ids {
		if matches(id) {
			found = append(found, id)
		}
	}
	return found
}

// Sides divides servers into the sides of a partition. The zero value is ready to use, and does not
// allocate when it is reused.
type Sides struct {
	Count int
	Of    []int // the side of each server, numbered from 0 in the order of their first servers
	queue []int
}

// Split finds the sides among the given servers. Two servers are on one side if a chain of links
// that work in both directions connects them.
func (p *Sides) Split(s *trace.State, ids []raft.NodeID) {
	p.SplitBy(len(ids), func(a, b int) bool { return Linked(s, ids[a], ids[b]) })
}

// SplitBy is Split for n servers, given by their positions, and any symmetric relation.
func (p *Sides) SplitBy(n int, joined func(a, b int) bool) {
	p.Count, p.Of = 0, slices.Grow(p.Of[:0], n)[:n]
	for i := range p.Of {
		p.Of[i] = -1
	}
	for first := range n {
		if p.Of[first] >= 0 {
			continue
		}
		p.Of[first], p.queue = p.Count, append(p.queue[:0], first)
		for i := 0; i < len(p.queue); i++ {
			for other := range n {
				if p.Of[other] < 0 && joined(p.queue[i], other) {
					p.Of[other], p.queue = p.Count, append(p.queue, other)
				}
			}
		}
		p.Count++
	}
}
