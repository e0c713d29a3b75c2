package peers

import (
	"maps"
	"sync"
	"sync/atomic"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/store"
)

// All Raft groups on a server share the connections of the first group. Each message carries its
// group ID, and a server ignores messages for groups that it does not host.

// groupState is the state that lets several Raft groups share one set of connections.
type groupState struct {
	// These fields are used only by the first group.
	links  atomic.Pointer[[]*link] // copy of Peers.links for other goroutines
	mu     sync.Mutex
	others atomic.Pointer[map[raft.GroupID]*Peers] // copy-on-write; writers hold mu
	// required is the value of RequiredLevel. Writers hold mu.
	required atomic.Uint32

	// These fields are used only by additional groups.
	first   *Peers
	sent    map[raft.NodeID]raft.Index // last log index sent to each peer
	members atomic.Pointer[[]raft.NodeID]
}

// ForGroup returns a Peers for an additional Raft group that sends over p's connections. The group
// receives no messages until it is passed to Join.
func (p *Peers) ForGroup(id raft.GroupID, cluster uuid.UUID, st store.Store) *Peers {
	g := &Peers{Self: p.Self, Signer: p.Signer, Book: p.Book, Log: p.Log, Meter: p.Meter,
		Sockets: p.Sockets, Forward: p.Forward, TLS: p.TLS, Store: st, Cut: map[raft.NodeID]bool{}}
	g.Self.Group, g.Self.Cluster = uint64(id), cluster
	g.groups.first, g.groups.sent = p, map[raft.NodeID]raft.Index{}
	return g
}

// Join starts delivering messages to the additional group g. Its node must be ready to receive
// them.
func (p *Peers) Join(g *Peers) {
	s := &p.groups
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[raft.GroupID]*Peers{}
	if old := s.others.Load(); old != nil {
		maps.Copy(all, *old)
	}
	all[raft.GroupID(g.Self.Group)] = g
	s.others.Store(&all)
}

// group returns the Peers of the group with the given ID. It returns p if the group is unknown.
func (p *Peers) group(id raft.GroupID) *Peers {
	if id == raft.GroupID(p.Self.Group) {
		return p
	}
	if all := p.groups.others.Load(); all != nil && (*all)[id] != nil {
		return (*all)[id]
	}
	return p
}

// deliverToGroup delivers a message to an additional group, or drops it if the group is unknown.
func (p *Peers) deliverToGroup(m raft.Message) {
	if g := p.group(m.Group); g != p {
		g.Deliver(m) // the message is dropped if the group has stopped
	}
}

// sendShared implements Send for an additional group.
func (p *Peers) sendShared(m raft.Message) trace.DropWhy {
	to := p.publishedLink(m.To)
	switch {
	case to == nil:
		return trace.DropDown
	case p.Cut[m.To]:
		return trace.DropCut
	}
	last := p.groups.sent[m.To]
	why := to.enqueueAfter(m, &last)
	p.groups.sent[m.To] = last
	return why
}

// publishMembers asks the first group to maintain links to the members of this additional group.
func (p *Peers) publishMembers() {
	conf, err := p.config.Unpack()
	if err != nil {
		return // cannot happen: the core has validated the configuration
	}
	members := conf.Members()
	p.groups.members.Store(&members)
	p.groups.first.scheduleReconcile()
}

// groupMembers returns the members of all additional groups. The result may contain duplicates.
func (p *Peers) groupMembers() (all []raft.NodeID) {
	if others := p.groups.others.Load(); others != nil {
		for _, g := range *others {
			if members := g.groups.members.Load(); members != nil {
				all = append(all, *members...)
			}
		}
	}
	return all
}

// notifyPingTimeout notifies all groups that a peer has stopped responding to pings.
func (p *Peers) notifyPingTimeout(id raft.NodeID) {
	p.OnPingTimeout(id)
	if others := p.groups.others.Load(); others != nil {
		for _, g := range *others {
			g.OnPingTimeout(id)
		}
	}
}

// notifyDisconnect notifies all groups that a peer connection has closed.
func (p *Peers) notifyDisconnect() {
	p.OnDisconnect()
	if others := p.groups.others.Load(); others != nil {
		for _, g := range *others {
			g.OnDisconnect()
		}
	}
}

// bodiesOf returns the reader that loads a group's entry payloads from its store.
func (l *link) bodiesOf(id raft.GroupID) *store.Bodies {
	g := l.peers.group(id)
	if g == l.peers {
		return &l.bodies
	}
	b := l.others[id]
	if b == nil {
		if l.others == nil {
			l.others = map[raft.GroupID]*store.Bodies{}
		}
		b = &store.Bodies{Store: g.Store}
		l.others[id] = b
	}
	return b
}
