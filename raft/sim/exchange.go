package sim

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A server can find another disk than it had: an empty one, an older copy of its own, one that
// takes no writes, or that of another node. Package server does not start with the last two: it
// cannot write its log, and the identity in the directory is not its own. The number of the
// incarnation is on the disk, too, and yet it always grows here, as it does there: a real store
// takes the time into account. Package raft tests what follows from numbers that come again.

// copyAge is how old the copy of a disk is, at least; at most it is twice that.
const copyAge = raft.Second

// savedDisk is a copy of what a disk held.
type savedDisk struct {
	image  raft.Image
	stored []storedSnapshot
	at     raft.Time
}

// keepCopy keeps a copy of the disk from time to time, and the one before.
func (d *disk) keepCopy(now raft.Time) {
	if now-d.recent.at >= copyAge {
		d.older, d.recent = d.recent, savedDisk{d.image, slices.Clone(d.stored), now}
	}
}

// exchange gives a server the disk that it finds at its start. It tells why the server cannot start
// with that; empty if it can.
func (c *Cluster) exchange(s *server, damage trace.Damage) string {
	switch damage {
	case trace.DamageReadOnly:
		return "read-only disk"
	case trace.DamageForeign:
		return "disk of another node"
	case trace.DamageEmpty, trace.DamageCopy:
		s.disk.replace(damage, c.cfg.DetectCopies)
		s.conf, s.confIndex = "", 0
		if c.cfg.Flaw == TrustsEmpty {
			s.disk.image.Doubtful, s.disk.image.Forgot = false, false
		}
	}
	return ""
}

// replace puts an empty disk or an older copy in the place of this one.
func (d *disk) replace(damage trace.Damage, detectCopies bool) {
	was, older := d.end(), d.older
	d.empty()
	if damage == trace.DamageCopy {
		d.image, d.stored = older.image, older.stored
		d.image.Entries = slices.Clip(d.image.Entries)
	}
	d.owes = was
	d.image.AddDamage(noticedIn(&d.image, detectCopies))
}

// noticedIn returns what a server notices about an empty disk or a copy that holds im.
func noticedIn(im *raft.Image, detectCopies bool) raft.Damage {
	switch {
	case im.Term == 0:
		return raft.DamageEmpty
	case detectCopies:
		return raft.DamageCopied
	}
	return 0
}

// inDebt reports whether a server lacks something of what it had before its disk was exchanged.
func (d *disk) inDebt() bool { return d.end() < d.owes }

// end returns the last index of the saved log.
func (d *disk) end() raft.Index { return d.image.Base.Index + raft.Index(len(d.image.Entries)) }

// exchanges lets a server find another disk.
func (c *Cluster) exchanges(id raft.NodeID) {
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

// mayRollBack reports whether the cluster survives that a server gets an older copy of its disk.
func (c *Cluster) mayRollBack(id raft.NodeID) bool {
	return c.isWatched(id) && (c.cfg.Reach < 5 || c.staysWatched(id) || !c.revivesOldQuorum(id))
}

// noticeTime returns how long a leader may take to notice an older copy.
func (c *Config) noticeTime() raft.Time {
	span := 4 * c.longestTimeout()
	if c.Raft.QuiesceAfter > 0 {
		span += probeInterval
	}
	return span
}

// mayForget reports whether the cluster survives that a server forgets all. It forgets who takes
// part, too: then each configuration counts that somebody still holds for the newest one, also that
// of the beginning.
func (c *Cluster) mayForget(id raft.NodeID) bool {
	strong := func(other raft.NodeID) bool { return other != id && !c.server(other).weak() }
	return c.mayLose(id) && majority(c.founders, strong) &&
		!slices.ContainsFunc(c.members, func(at raft.NodeID) bool {
			conf := c.unpacked(c.server(at).conf)
			return !majority(conf.Voters, strong) || !majority(conf.Outgoing, strong)
		})
}

// isWatched reports whether a leader will notice at once that a server has an older copy of its
// disk. Until then nobody can know it, so nothing else may happen: all others that are up have what
// the server had, and follow the same leader.
func (c *Cluster) isWatched(id raft.NodeID) bool {
	lead := c.bestLeader()
	until := c.cfg.Nemesis.Until
	l, up := c.Status(lead)
	st, has := c.Status(id)
	if !up || !has || lead == id || l.Role != raft.Leader || !c.mayLose(id) || c.changing() ||
		!c.linkIsWell(lead, id) || until > 0 && until < c.now+c.cfg.noticeTime() {
		return false
	}
	for _, other := range c.members {
		o, up := c.Status(other)
		if up && (c.server(other).paused || c.server(other).disk.set != trace.Disk{} ||
			o.Term != l.Term || o.Leader != lead || o.Saved < st.Last.Index) {
			return false
		}
	}
	return true
}

// linkIsWell reports whether the link between two servers has no fault in either direction.
func (c *Cluster) linkIsWell(a, b raft.NodeID) bool {
	well := trace.Link{Delay: c.cfg.Link.Delay, Jitter: c.cfg.Link.Jitter}
	return c.link(a, b).Link == well && c.link(b, a).Link == well
}
