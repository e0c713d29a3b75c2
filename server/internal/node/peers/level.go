package peers

import "github.com/raftarium/raftarium/raft"

// Level is the feature level of this build, which it announces in its Hello. It is incremented
// whenever a release changes what servers replicate. machine.LevelOf has the levels of commands.
const Level = 4

// firstGroup returns the Peers of the first group, which owns the connections.
func (p *Peers) firstGroup() *Peers {
	if p.groups.first != nil {
		return p.groups.first
	}
	return p
}

// publishedLink is like linkTo, but any goroutine of any group may call it.
func (p *Peers) publishedLink(id raft.NodeID) *link {
	if links := p.firstGroup().groups.links.Load(); links != nil {
		for _, l := range *links {
			if l.to == id {
				return l
			}
		}
	}
	return nil
}

// confirmLevel records that the process which sent the Hello h is running, because a message has
// just arrived from it.
func (p *Peers) confirmLevel(h *Hello) {
	if l := p.publishedLink(h.From); l != nil && l.hello.Load() == nil && l.up.Load() {
		confirmed := *h
		l.hello.Store(&confirmed)
	}
}

// LevelOf returns the feature level of a server, which may be this one. known is false if the
// server has never announced it. current is true if a message has arrived from the server since the
// link to it was last connected, which shows that the level is that of the process at the other end
// of the link. Any goroutine may call LevelOf.
func (p *Peers) LevelOf(id raft.NodeID) (level uint32, known, current bool) {
	if id == p.Self.From {
		return p.Self.Level, true, true
	}
	if l := p.publishedLink(id); l != nil {
		if h := l.hello.Load(); h != nil {
			return h.Level, true, true
		}
	}
	level, known = p.Book.Level(id)
	return level, known, false
}

// RequireLevel records that one of the server's groups has reached a feature level.
func (p *Peers) RequireLevel(level uint32) {
	s := &p.firstGroup().groups
	s.mu.Lock()
	defer s.mu.Unlock()
	s.required.Store(max(s.required.Load(), level))
}

// RequiredLevel returns the highest feature level of any of the server's groups. All groups have
// the same members, so a member needs that level to take part fully.
func (p *Peers) RequiredLevel() uint32 { return p.firstGroup().groups.required.Load() }
