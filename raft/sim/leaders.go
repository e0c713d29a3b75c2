package sim

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file has the settings and faults that test how a cluster chooses its leader
// (raft.Config.StableLeader), and how TTLs survive leader changes (Config.ContinueTTL).

// leaders randomizes those settings and faults. It is used from version 7 of the settings generator
// (Config.Reach) on.
func (d *drawer) leaders(cfg *Config) {
	cfg.Raft.StableLeader, cfg.ContinueTTL = !d.chance(4), !d.chance(8)
	if cfg.KeyTTL > 0 && d.chance(3) {
		cfg.KeyTTL = 4 * raft.Second // longer than most terms
	}
	n := &cfg.Nemesis
	n.Flap, n.SlowLeader = uint32(d.one(0, 0, 0, 2)), uint32(d.one(0, 0, 0, 4))
	if n.Flap+n.SlowLeader > 0 && len(cfg.Raft.Preferred) == 0 && d.chance(2) {
		cfg.Raft.Preferred = []raft.NodeID{raft.NodeID(d.rand.Between(1, int64(cfg.Nodes)))}
	}
}

// lastingFault is a fault during which the nemesis injects no others.
type lastingFault struct {
	until raft.Time // the end of its current phase

	// For a server whose links flap:
	id      raft.NodeID
	changes int       // how many more times the links go down or up; they are down while it is odd
	period  raft.Time // the minimum time between two changes
}

// continueFault starts the next phase of a lasting fault when it is due. It returns false if no
// such fault is in progress.
func (c *Cluster) continueFault() bool {
	f := &c.nemesis.lasting
	if c.now < f.until || f.changes == 0 {
		return c.now < f.until
	}
	f.changes, f.until = f.changes-1, c.now+f.period
	c.letHear(func(a, b raft.NodeID) bool { return f.changes%2 == 0 || (a != f.id && b != f.id) })
	return true
}

// injectFlap starts a series of outages of the most preferred server, or else of the leader.
func (c *Cluster) injectFlap(raft.NodeID) {
	r, id := &c.nemesis.rand, c.bestLeader()
	if preferred := c.cfg.Raft.Preferred; len(preferred) > 0 {
		id = preferred[0]
	}
	c.nemesis.lasting = lastingFault{id: id, changes: 2 * int(r.Between(2, 4)),
		period: raft.Time(r.Between(300, 2500)) * raft.Millisecond}
	c.continueFault()
}

// injectSlowLeader makes the leader's disk slow. It delays the next fault until around or after the
// time when that leader is expected to transfer leadership.
func (c *Cluster) injectSlowLeader(raft.NodeID) {
	r := &c.nemesis.rand
	slow := raft.Time(r.Between(50, 900)) * raft.Millisecond
	c.inflictDisk(c.server(c.bestLeader()), func(d *trace.Disk) { d.Slow = slow })
	c.nemesis.lasting.until = c.now + raft.Time(r.Between(4500, 8000))*raft.Millisecond
}
