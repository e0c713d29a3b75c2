package peers

import (
	"context"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// There are links to all servers that this one has to speak to: the members of the configuration in
// force, and those that are connected to this server, as their configuration may be the newer one.
// The methods in this file belong to the node loop, but for those that say otherwise.

// lingerTime is how long a link stays to a server that takes no part any more: it is to hear that
// its removal is committed.
const lingerTime = 5 * raft.Second

// Send hands a message to its link, or says why it is not sent.
func (p *Peers) Send(m raft.Message) trace.DropWhy {
	if p.groups.first != nil {
		return p.sendOfGroup(m)
	}
	l := p.to(m.To)
	switch {
	case l == nil:
		return trace.DropDown
	case p.Cut[m.To]:
		return trace.DropCut
	}
	return l.offer(m)
}

// to finds the link to a server; nil for none.
func (p *Peers) to(id raft.NodeID) *link {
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
			p.tellMembers()
			return
		}
		p.tune(now)
	}
}

// tune opens and closes links as the configuration, the book and the connections ask for.
func (p *Peers) tune(now raft.Time) {
	conf, err := p.config.Unpack()
	if err != nil {
		return // the core vouches for it
	}
	wanted := append(conf.Members(), p.receiving.connected()...)
	wanted = append(wanted, p.membersOfGroups()...)
	p.links = slices.DeleteFunc(p.links, func(l *link) bool {
		over := p.over(l, now, slices.Contains(wanted, l.to))
		if over {
			l.stop()
		}
		return over
	})
	for _, id := range wanted {
		if addr := p.Book.Address(id); id != p.Self.From && addr != "" && p.to(id) == nil {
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

// over reports whether a link is not needed any more, or leads to where its server is not.
func (p *Peers) over(l *link, now raft.Time, wanted bool) bool {
	switch {
	case p.Book.Address(l.to) != l.address:
		return true
	case wanted:
		l.idle = 0
		return false
	case l.idle == 0:
		l.idle = now
		time.AfterFunc(time.Duration(lingerTime)*time.Microsecond, p.retune)
		return false
	}
	return now-l.idle >= lingerTime
}

// retune has the node loop look at the links again. Any goroutine may call it.
func (p *Peers) retune() { p.Post(p.tune) }

// BookChanged has the node loop look at the links again, and tell the peers what the book says now.
// Any goroutine may call it.
func (p *Peers) BookChanged() {
	p.Post(func(now raft.Time) {
		p.tune(now)
		for _, l := range p.links {
			l.renew()
		}
	})
}
