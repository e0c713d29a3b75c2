package peers

import (
	"context"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A server maintains links to the members of its current configuration. It also maintains a link to
// any other server that has connected to it, because that server may be a member of a newer
// configuration. Unless stated otherwise, the methods in this file must be called on the node loop.

// lingerTime is how long the link to a removed server stays open, so that the server can learn that
// its removal was committed.
const lingerTime = 5 * raft.Second

// Send queues a message for its destination. It returns 0, or the reason for dropping the message.
func (p *Peers) Send(m raft.Message) trace.DropWhy {
	if p.groups.first != nil {
		return p.sendShared(m)
	}
	l := p.linkTo(m.To)
	switch {
	case l == nil:
		return trace.DropDown
	case p.Cut[m.To]:
		return trace.DropCut
	}
	return l.enqueue(m)
}

// linkTo returns the link to a peer, or nil if there is none.
func (p *Peers) linkTo(id raft.NodeID) *link {
	for _, l := range p.links {
		if l.to == id {
			return l
		}
	}
	return nil
}

// Configure opens and closes links if the configuration has changed.
func (p *Peers) Configure(now raft.Time, config raft.Packed) {
	if config != p.config {
		p.config = config
		if p.groups.first != nil {
			p.publishMembers()
			return
		}
		p.reconcile(now)
	}
}

// reconcile opens and closes links to match the configuration, the address book and the set of
// inbound connections.
func (p *Peers) reconcile(now raft.Time) {
	conf, err := p.config.Unpack()
	if err != nil {
		return // cannot happen: the core has validated the configuration
	}
	wanted := append(conf.Members(), p.inbound.connected()...)
	wanted = append(wanted, p.groupMembers()...)
	p.links = slices.DeleteFunc(p.links, func(l *link) bool {
		obsolete := p.isObsolete(l, now, slices.Contains(wanted, l.to))
		if obsolete {
			l.stop()
		}
		return obsolete
	})
	for _, id := range wanted {
		if addr := p.Book.Address(id); id != p.Self.From && addr != "" && p.linkTo(id) == nil {
			l := p.newLink(id, addr)
			ctx, stop := context.WithCancel(p.Sockets.Live)
			l.stop = stop
			p.Sockets.Go(func() { l.run(ctx) })
			p.links = append(p.links, l)
		}
	}
	open := slices.Clone(p.links)
	p.groups.links.Store(&open)
}

// isObsolete reports whether a link should be closed, because the peer's address has changed or the
// link has been unneeded for lingerTime.
func (p *Peers) isObsolete(l *link, now raft.Time, wanted bool) bool {
	switch {
	case p.Book.Address(l.to) != l.address:
		return true
	case wanted:
		l.idleSince = 0
		return false
	case l.idleSince == 0:
		l.idleSince = now
		time.AfterFunc(time.Duration(lingerTime)*time.Microsecond, p.scheduleReconcile)
		return false
	}
	return now-l.idleSince >= lingerTime
}

// scheduleReconcile runs reconcile on the node loop. Any goroutine may call it.
func (p *Peers) scheduleReconcile() { p.Post(p.reconcile) }

// BookChanged updates the links after a change of the address book, and sends the new addresses to
// all peers. Any goroutine may call it.
func (p *Peers) BookChanged() {
	p.scheduleReconcile()
	p.ResendHello()
}

// ResendHello sends this server's hello to all peers again. Any goroutine may call it.
func (p *Peers) ResendHello() {
	p.Post(func(raft.Time) {
		for _, l := range p.links {
			l.resendHello()
		}
	})
}
