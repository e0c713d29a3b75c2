package history

// A fault often affects many links, and both ends report each of them. This file merges reports
// with overlapping times into one episode, about the server that has the most affected links.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

func (g *grouper) findLinkEpisodes() {
	g.addShutdowns()

	isLink := func(e *Event) bool { return e.condition().Info().OfLinks }
	// An episode removes only events about links, so those before position k stay in place.
	for k := 0; k < len(g.unassigned); {
		if isLink(g.unassigned[k]) {
			g.addLinkEpisode(g.unassigned[k])
		} else {
			k++
		}
	}
}

// isShutdown reports whether an event is about a link that is down because the peer has shut down.
func (e *Event) isShutdown() bool {
	return e.is(condition.LinkDown) && e.Why == observation.HasShutDown
}

// addShutdowns adds an episode for each shutdown that only the server's peers have reported.
func (g *grouper) addShutdowns() {
	for _, e := range g.take((*Event).isShutdown) {
		p := latest(g.around(e.At, e.At), func(p *Episode) bool {
			return p.Kind == Stopped && p.Servers[0] == e.Peer && p.overlaps(e.At, e.At)
		})
		if p != nil {
			p.Events = append(p.Events, e)
			continue
		}

		p = g.add(e)
		p.Kind, p.Until, p.Servers[0] = Stopped, e.At, e.Peer
		p.Title, p.cause = p.fill("{server} shut down."), p.fill("{server} had shut down.")
	}
}

// coincides reports whether two conditions have the same kind, and about the same start and end.
func coincides(a, b *Event) bool {
	near := func(x, y raft.Time) bool { return max(x-y, y-x) <= reconnectTime }
	return a.Kind == b.Kind && near(a.At, b.At) && near(a.Until, b.Until)
}

// linksOf returns the peers that a server has reported, and those that have reported it, in the
// events that coincide with e.
func linksOf(events []*Event, id raft.NodeID, e *Event) (outgoing, incoming []raft.NodeID) {
	for _, other := range events {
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
	from, until := e.At-reconnectTime, e.At+reconnectTime // see coincides
	server := e.Node
	outgoing, incoming := linksOf(g.between(from, until), server, e)
	out, in := linksOf(g.between(from, until), e.Peer, e)
	if max(len(out), len(in)) > max(len(outgoing), len(incoming)) {
		server, outgoing, incoming = e.Peer, out, in
	}

	reportedTitle := e.condition().Info().Row.Title
	peers, title := outgoing, reportedTitle
	if len(incoming) > len(outgoing) {
		peers, title = incoming, "{peers} {cannot} reach {server}."
	} else if slices.Equal(incoming, outgoing) {
		title = "{server} {has} no connection with {peers}."
	}

	events := g.takeBetween(from, until, func(other *Event) bool {
		if !coincides(e, other) {
			return false
		}
		isOutgoing := other.Node == server && slices.Contains(peers, other.Peer)
		isIncoming := other.Peer == server && slices.Contains(peers, other.Node)
		return isOutgoing || isIncoming
	})
	// For slow links, the text below reports the round-trip time of the episode's first event. Sort
	// by descending round-trip time, so that a new episode reports the slowest of these links.
	slices.SortStableFunc(events, func(a, b *Event) int { return cmp.Compare(b.Took, a.Took) })

	// The servers on one side of a partition share an episode.
	p := latest(g.around(from, until), func(p *Episode) bool {
		return coincides(p.Events[0], e) && slices.Equal(p.Peers, peers)
	})
	if p == nil {
		p = g.add(events[0])
		p.Servers, p.Peers, p.Events = nil, peers, nil
	} else if len(incoming) <= len(outgoing) {
		title = reportedTitle
	}
	p.Servers, p.Events = insertID(p.Servers, server), append(p.Events, events...)

	if e.is(condition.LinkDown) {
		p.Icon = eventicon.Cut
	} else {
		title = reportedTitle // the direction of a slow link does not matter
	}
	g.describeCondition(p, title)
}
