package peers

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/store"
)

// All groups of a server share the links of the first one. A message says by itself of which group
// it is, and a server ignores those of groups that it does not have.

// sharing is what the groups of a server know of each other's connections.
type sharing struct {
	// Of the first group.
	links  atomic.Pointer[[]*link] // its links, for other goroutines
	mu     sync.Mutex
	others atomic.Pointer[map[raft.GroupID]*Peers] // replaced as a whole, under mu

	// Of another group.
	first   *Peers
	sent    map[raft.NodeID]raft.Index // where the part of the log ends that was sent last
	members atomic.Pointer[[]raft.NodeID]
}

// ForGroup returns the connections as another group uses them. Join lets it receive messages.
func (p *Peers) ForGroup(id raft.GroupID, cluster uuid.UUID, st store.Store) *Peers {
	g := &Peers{Self: p.Self, Signer: p.Signer, Book: p.Book, Log: p.Log, Meter: p.Meter,
		Sockets: p.Sockets, Forward: p.Forward, TLS: p.TLS, Store: st, Cut: map[raft.NodeID]bool{}}
	g.Self.Group, g.Self.Cluster = uint64(id), cluster
	g.groups.first, g.groups.sent = p, map[raft.NodeID]raft.Index{}
	return g
}

// Join has the messages of another group delivered to it. Its node must take them from now on.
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

// of returns the connections as the group of a message uses them.
func (p *Peers) of(id raft.GroupID) *Peers {
	if id == raft.GroupID(p.Self.Group) {
		return p
	}
	if all := p.groups.others.Load(); all != nil && (*all)[id] != nil {
		return (*all)[id]
	}
	return p
}

// deliverToGroup hands a message to another group, if this server has it.
func (p *Peers) deliverToGroup(m raft.Message) {
	if g := p.of(m.Group); g != p {
		g.Deliver(m) // a group that has ended needs none
	}
}

// linkTo returns the link to a server that knows groups, or nil. It is for an additional group,
// which uses the links of the first one.
func (p *Peers) linkTo(id raft.NodeID) *link {
	links := p.groups.first.groups.links.Load()
	level, _ := p.Book.Level(id)
	if links == nil || level < GroupsLevel {
		return nil
	}
	i := slices.IndexFunc(*links, func(l *link) bool { return l.to == id })
	if i < 0 {
		return nil
	}
	return (*links)[i]
}

// sendOfGroup is Send for another group than the first one.
func (p *Peers) sendOfGroup(m raft.Message) trace.DropWhy {
	to := p.linkTo(m.To)
	switch {
	case to == nil:
		return trace.DropDown
	case p.Cut[m.To]:
		return trace.DropCut
	}
	last := p.groups.sent[m.To]
	why := to.offerAfter(m, &last)
	p.groups.sent[m.To] = last
	return why
}

// tellMembers has the first group keep up links to the members of this one.
func (p *Peers) tellMembers() {
	conf, err := p.config.Unpack()
	if err != nil {
		return // the core vouches for it
	}
	members := conf.Members()
	p.groups.members.Store(&members)
	p.groups.first.retune()
}

// membersOfGroups returns the members of all groups but the first one; some more than once.
func (p *Peers) membersOfGroups() (all []raft.NodeID) {
	if others := p.groups.others.Load(); others != nil {
		for _, g := range *others {
			if members := g.groups.members.Load(); members != nil {
				all = append(all, *members...)
			}
		}
	}
	return all
}

// silent tells all groups that a server has stopped answering.
func (p *Peers) silent(id raft.NodeID) {
	p.Silent(id)
	if others := p.groups.others.Load(); others != nil {
		for _, g := range *others {
			g.Silent(id)
		}
	}
}

// disconnected notifies all groups that a connection has ended.
func (p *Peers) disconnected() {
	p.Disconnected()
	if others := p.groups.others.Load(); others != nil {
		for _, g := range *others {
			g.Disconnected()
		}
	}
}

// bodiesOf returns what reads the entries of a group that are not in memory.
func (l *link) bodiesOf(id raft.GroupID) *store.Bodies {
	g := l.peers.of(id)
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
