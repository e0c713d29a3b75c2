package sim

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// loadBodies fills in the entry bodies of m that the sender has evicted from memory (see
// raft.Config.KeepBytes). It returns false if they cannot be read, because the disk fails or the
// entries have been compacted in the meantime.
func (c *Cluster) loadBodies(m *raft.Message) bool {
	d := &c.server(m.From).disk
	if d.set.Failing || c.link(m.From, m.To).rand.Below(8) == 0 {
		return false
	}
	if d.real != nil {
		return d.real.Fill(m) == nil
	}
	a := *m.Body.(*raft.AppendEntries)
	a.Entries = slices.Clone(a.Entries)
	for i := range a.Entries {
		e, base := &a.Entries[i], d.image.Base.Index
		if e.Away == 0 {
			continue
		}
		if e.Index <= base || int(e.Index-base) > len(d.image.Entries) {
			return false
		}
		*e = d.image.Entries[e.Index-base-1]
	}
	m.Body = &a
	return true
}

// unsent notifies a server that a message was not sent because its entry bodies could not be read.
func (c *Cluster) unsent(s *server, it *item) {
	id := trace.EventID{Node: it.msg.From, Boot: it.msg.FromBoot, N: it.msg.ID}
	s.host.Unsent(s.clock.reads(c.now), id, it.msg.To)
	c.soon(s)
}
