package sim

import (
	"slices"

	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file simulates a server that restarts with a different disk: an empty one, an older copy of
// its own, a read-only one, or another server's. A real server refuses to start in the last two
// cases, and so does a simulated one.
//
// The boot number, which identifies each start of a server, is stored on the disk. It nevertheless
// increases after a disk replacement, because the real store also derives it from the clock.
// Repeated boot numbers are tested in package raft.

// copyAge is the interval between disk backups. The copy that a rollback restores is between one
// and two intervals old.
const copyAge = raft.Second

// savedDisk is a backup of a disk's contents.
type savedDisk struct {
	image  raft.Image
	stored []storedSnapshot
	at     raft.Time
}

// keepCopy takes a backup of the disk once per copyAge, and retains the last two.
func (d *disk) keepCopy(now raft.Time) {
	if now-d.recent.at >= copyAge {
		d.older, d.recent = d.recent, savedDisk{d.image, slices.Clone(d.stored), now}
	}
}

// replaceDisk applies a disk replacement to a server that is starting. It returns the reason why
// the server cannot start with the new disk, or an empty string if it can.
func (c *Cluster) replaceDisk(s *server, damage trace.Damage) string {
	switch damage {
	case trace.DamageReadOnly:
		return downcause.ReadOnlyDisk
	case trace.DamageForeign:
		return downcause.ForeignDisk
	case trace.DamageEmpty, trace.DamageCopy:
		s.disk.replace(damage, c.cfg.DetectCopies)
		s.conf, s.confIndex = "", 0
		if c.cfg.Flaw == TrustsEmpty {
			s.disk.image.Doubtful, s.disk.image.Forgot = false, false
		}
	}
	return ""
}

// replace replaces the contents of the disk with nothing (DamageEmpty) or with an older backup
// (DamageCopy).
func (d *disk) replace(damage trace.Damage, detectCopies bool) {
	was, older := d.end(), d.older
	d.empty()
	if damage == trace.DamageCopy {
		d.image, d.stored = older.image, older.stored
		d.image.Entries = slices.Clip(d.image.Entries)
	}
	d.owes = was
	d.image.AddDamage(detectedDamage(&d.image, detectCopies))
}

// detectedDamage returns the damage that a server detects when it starts from im, which is either
// empty or an older copy.
func detectedDamage(im *raft.Image, detectCopies bool) raft.Damage {
	switch {
	case im.Term == 0:
		return raft.DamageEmpty
	case detectCopies:
		return raft.DamageCopied
	}
	return 0
}

// lacksOldEntries reports whether the log is still shorter than it was before the disk was
// replaced.
func (d *disk) lacksOldEntries() bool { return d.end() < d.owes }

// end returns the last index of the saved log.
func (d *disk) end() raft.Index { return d.image.Base.Index + raft.Index(len(d.image.Entries)) }

// injectDiskReplacement kills a server and replaces its disk in a randomly chosen way, unless Raft
// could not survive that.
func (c *Cluster) injectDiskReplacement(id raft.NodeID) {
	r, s := &c.nemesis.rand, c.server(id)
	kind := [...]trace.Damage{trace.DamageEmpty, trace.DamageEmpty, trace.DamageCopy,
		trace.DamageCopy, trace.DamageReadOnly, trace.DamageForeign}[r.Below(6)]
	late := r.Below(2) == 0
	switch {
	case c.cfg.Store == "memory" || s.gone != "" || s.weak():
		return
	case kind == trace.DamageEmpty && !c.mayForget(id):
		return
	case kind == trace.DamageCopy && !c.mayRollBack(id):
		return
	}
	c.inflictDisk(s, func(d *trace.Disk) { d.Damage = kind })
	c.inflictAt(trace.CommandKill, id)
	if kind == trace.DamageCopy {
		c.nemesis.calm = c.now + c.cfg.noticeTime()
	}
	if !late || kind == trace.DamageCopy {
		c.inflictAt(trace.CommandRestart, id)
	}
}

// mayRollBack reports whether the cluster stays safe if server id restarts from an older copy of
// its disk.
func (c *Cluster) mayRollBack(id raft.NodeID) bool {
	return c.leaderWillNotice(id) &&
		(c.cfg.Reach < 5 || c.leaderArrivesFirst(id) || !c.revivesOldQuorum(id))
}

// noticeTime returns an upper bound on the time that a leader needs to detect a rolled-back
// follower.
func (c *Config) noticeTime() raft.Time {
	span := 4 * c.longestTimeout()
	if c.Raft.QuiesceAfter > 0 {
		span += probeInterval
	}
	return span
}

// mayForget reports whether the cluster stays safe if server id loses its whole disk. The server
// then also loses the membership. A majority must therefore stay intact in every configuration that
// some server regards as current, and in the initial configuration.
func (c *Cluster) mayForget(id raft.NodeID) bool {
	strong := func(other raft.NodeID) bool { return other != id && !c.server(other).weak() }
	return c.mayLose(id) && majority(c.founders, strong) &&
		!slices.ContainsFunc(c.members, func(at raft.NodeID) bool {
			conf := c.unpacked(c.server(at).conf)
			return !majority(conf.Voters, strong) || !majority(conf.Outgoing, strong)
		})
}

// leaderWillNotice reports whether the leader would promptly detect a rollback of server id. Until
// the rollback is detected, no server can protect against it. The cluster must therefore be stable:
// all running servers must be healthy, follow the same leader, and have persisted every entry that
// server id has.
func (c *Cluster) leaderWillNotice(id raft.NodeID) bool {
	lead := c.bestLeader()
	until := c.cfg.Nemesis.Until
	l, up := c.Status(lead)
	st, has := c.Status(id)
	if !up || !has || lead == id || l.Role != raft.Leader {
		return false
	}

	if !c.mayLose(id) || c.changing() || !c.linkIsHealthy(lead, id) {
		return false
	}
	// The leader needs up to noticeTime to detect the rollback, and no other fault may happen in
	// that time. At Nemesis.Until, the method settle starts the fault-free phase, and may first
	// kill servers, even the leader. The rollback must therefore be detected before Nemesis.Until.
	if until > 0 && until < c.now+c.cfg.noticeTime() {
		return false
	}

	for _, other := range c.members {
		o, up := c.Status(other)
		if !up {
			continue
		}

		hasFault := c.server(other).paused || c.server(other).disk.set != trace.Disk{}
		followsLeader := o.Term == l.Term && o.Leader == lead
		if hasFault || !followsLeader || o.Saved < st.Last.Index {
			return false
		}
	}
	return true
}

// linkIsHealthy reports whether the link between two servers has no fault in either direction.
func (c *Cluster) linkIsHealthy(a, b raft.NodeID) bool {
	healthy := trace.Link{Delay: c.cfg.Link.Delay, Jitter: c.cfg.Link.Jitter}
	return c.link(a, b).Link == healthy && c.link(b, a).Link == healthy
}
