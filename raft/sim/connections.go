package sim

import "github.com/raftarium/raftarium/raft"

// A quiescent group sends no heartbeats, so a real server relies on its transport to detect that a
// member is down: the connection is closed, or pings time out. The simulator models that with a
// periodic probe.

// probeInterval is the time between two probes.
const probeInterval = raft.Second

// planProbe schedules the next probe, if any setting needs one.
func (c *Cluster) planProbe() {
	if c.cfg.Raft.QuiesceAfter > 0 || c.cfg.RetainAge > 0 || c.cfg.WatchHistory > 0 ||
		c.cfg.ShrinkAfter > 0 {
		c.plan(c.now+probeInterval, item{kind: dueProbe})
	}
}

// probe wakes every running server that has lost a connection, and runs the periodic audits.
func (c *Cluster) probe() {
	for i := range c.servers {
		if s := &c.servers[i]; s.host != nil && !s.paused {
			c.auditRetention(s)
			c.auditShrink(s)
			if c.cfg.Raft.QuiesceAfter > 0 && c.closeDeadConnections(s.id) {
				s.host.Unquiesce()
				c.soon(s)
			}
		}
	}
	if c.cfg.WatchHistory > 0 {
		c.auditWatch()
	}
	c.planProbe()
}

// closeDeadConnections closes each connection to server id whose other end has stopped, restarted
// or become unreachable. It reports whether it closed any.
func (c *Cluster) closeDeadConnections(id raft.NodeID) (closed bool) {
	for i := range c.servers {
		peer := &c.servers[i]
		if peer.id == id {
			continue
		}
		l := c.link(peer.id, id)
		dead := peer.host == nil || peer.paused || peer.boot != l.connected || l.Cut || l.Clog
		if l.connected != 0 && dead {
			l.connected, closed = 0, true
		}
	}
	return closed
}
