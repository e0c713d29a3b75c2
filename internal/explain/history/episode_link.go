package history

// A fault often affects many links, and both ends report each of them. This file groups the reports
// that cover about the same time, around the server that has the most affected links.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/say"
)

func (g *grouper) findLinkEpisodes() {
	isLink := func(e *Event) bool { return e.Kind == LinkDown || e.Kind == LinkSlow }
	for {
		k := slices.IndexFunc(g.rest, isLink)
		if k < 0 {
			return
		}
		g.addLinkEpisode(g.rest[k])
	}
}

// coincides reports whether two conditions have the same kind, and about the same start and end.
func coincides(a, b *Event) bool {
	near := func(x, y raft.Time) bool { return max(x-y, y-x) <= reconnectTime }
	return a.Kind == b.Kind && near(a.At, b.At) && near(a.Until, b.Until)
}

// linksOf returns the peers that a server has reported, and those that have reported it, in the
// events that coincide with e.
func (g *grouper) linksOf(id raft.NodeID, e *Event) (outgoing, incoming []raft.NodeID) {
	for _, other := range g.rest {
		switch {
		case !coincides(e, other):
		case other.Node == id:
			outgoing = insertID(outgoing, other.Peer)
		case other.Peer == id:
			incoming = insertID(incoming, other.Node)
		}
	}
	return outgoing, incoming
}

// addLinkEpisode adds an episode about one of the two ends of an event's link.
func (g *grouper) addLinkEpisode(e *Event) {
	server := e.Node
	outgoing, incoming := g.linksOf(server, e)
	if out, in := g.linksOf(e.Peer, e); max(len(out), len(in)) > max(len(outgoing), len(incoming)) {
		server, outgoing, incoming = e.Peer, out, in
	}
	peers, title := outgoing, "{server} {cannot} reach {peers}."
	if len(incoming) > len(outgoing) {
		peers, title = incoming, "{peers} {cannot} reach {server}."
	} else if slices.Equal(incoming, outgoing) {
		title = "{server} {has} no connection with {peers}."
	}
	events := g.take(func(other *Event) bool {
		return coincides(e, other) && (other.Node == server && slices.Contains(peers, other.Peer) ||
			other.Peer == server && slices.Contains(peers, other.Node))
	})
	first := events[0]
	p := g.add(first)
	p.Servers, p.Peers, p.Events = []raft.NodeID{server}, peers, events
	if e.Kind == LinkDown {
		p.Icon = "cut"
		g.describeCondition(p, title, say.Textf("%v reported: %s. ", first.Node, reason(first)))
		return
	}
	g.describeCondition(p, "Network round trips from {server} to {peers} {are} slow.",
		say.Textf("%v measured %s. ", first.Node, about(first.Took)))
}

// reason returns why a connection has failed. An error message is not translated.
func reason(e *Event) string {
	if observation.IsMessage(e.Why) {
		return verbatim.Mark(e.Why)
	}
	return e.Why
}
