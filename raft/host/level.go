package host

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// Feature levels (Options.CheckLevels) let servers of different versions share a group. Each server
// announces the highest level of commands that it can apply (see machine.LevelOf). The group's
// level is the highest level of any command that it has committed. There are two rules:
//
//   - A leader accepts a command above the group's level only if every member is known to have
//     that command's level. It accepts any other command like an ordinary write, for which a quorum
//     is enough. In particular, a group that has a key with a TTL accepts renewals.
//   - A leader sends a member only entries and snapshots that the member is known to be able to
//     apply. A member that is too old receives only heartbeats, so it does not campaign, and it
//     catches up as soon as it is upgraded. It cannot become a voter until then.
//
// Safety depends on the second rule alone. The first one keeps a group from leaving a member behind
// in the middle of a rolling upgrade.
//
// No log command sets the level: an older server could not apply it, which would prevent a
// downgrade.

// Announcement is what a server knows about the feature level of another server, or its own.
type Announcement struct {
	// Level is the level that the other server has announced. If Known is false, it is the lowest
	// level that the server can have.
	Level uint32
	Known bool // the other server has announced Level at some time
	// Current is true if the announcement came from the process that would now receive a message.
	// Otherwise the server may have been restarted with an older version since.
	Current bool
}

// LevelEnv is the part of an Env that Options.CheckLevels requires.
type LevelEnv interface {
	// Announced returns the feature level of a server, which may be this one.
	Announced(id raft.NodeID) Announcement
	// Body reads the body of a log entry that is not in memory (raft.Entry.Away).
	Body(e raft.Entry) ([]byte, error)
}

// Blocker returns the member that keeps a group from rising to a level, with the reason:
// raft.WhyOldMember or raft.WhyUnannounced. It prefers a member that is known to be too old,
// because waiting does not help then. If the level can rise, the reason is raft.WhyNone.
func Blocker(members []raft.NodeID, level uint32,
	announced func(raft.NodeID) Announcement) (member raft.NodeID, why raft.Reason) {
	for _, id := range members {
		switch a := announced(id); {
		case a.Level >= level:
		case a.Known:
			return id, raft.WhyOldMember
		case member == 0:
			member, why = id, raft.WhyUnannounced
		}
	}
	return member, why
}

// Level returns the group's feature level, as far as this server has applied the log.
func (h *Host) Level() uint32 {
	if h.kv != nil {
		return max(h.level, h.kv.Level())
	}
	return h.level
}

// levelOf returns the feature level of a log entry. ok is false if its body cannot be read.
func (h *Host) levelOf(e *raft.Entry) (level uint32, ok bool) {
	switch {
	case e.Kind != raft.EntryCommand:
		return 0, true
	case e.Away == 0:
		return machine.LevelOf(e.Data), true
	}
	body, err := h.levels.Body(*e)
	return machine.LevelOf(body), err == nil
}

// recordLevel raises the group's level to that of a committed entry.
func (h *Host) recordLevel(e *raft.Entry) {
	level, _ := h.levelOf(e)
	h.level = max(h.level, level)
}

// mayRiseTo returns the reason why this server must not append a command of the given level, or
// raft.WhyNone if it may.
func (h *Host) mayRiseTo(level uint32, st *raft.Status) raft.Reason {
	if level <= h.Level() {
		return raft.WhyNone
	}
	conf, _ := st.Config.Unpack() // cannot fail: the core has validated the configuration
	_, why := Blocker(append(conf.Members(), h.cfg.ID), level, h.levels.Announced)
	if applied, _ := h.node.MarkAt(h.applied); why != raft.WhyNone && applied.Term != st.Term {
		return raft.WhyOwnTermFirst // the entries that it has yet to apply may raise the level
	}
	return why
}

// ignoresGuards reports whether some member may not know machine.Guard. Writes are then treated as
// if they had no guard, as that member would treat them if it were the leader.
func (h *Host) ignoresGuards(st *raft.Status) bool {
	if h.levels == nil {
		return false
	}
	why := h.mayRiseTo(machine.LevelExpiry, st)
	return why == raft.WhyOldMember || why == raft.WhyUnannounced
}

// admitLevel returns the reason why a proposal or a membership change must be refused because of
// feature levels, or raft.WhyNone. It removes the machine.Guard of a write if only the guard is an
// obstacle, so that ordinary writes succeed during an upgrade.
func (h *Host) admitLevel(in *raft.Input, st *raft.Status) (why raft.Reason) {
	switch {
	case h.levels == nil:
	case in.Kind == raft.InputChange:
		why = h.mayPromote(in.Change.Vote, st)
	case in.Kind == raft.InputPropose:
		why = h.mayRiseTo(machine.LevelOf(in.Data), st)
		if plain, _, guarded := machine.Unguard(in.Data); guarded && why != raft.WhyNone {
			in.Data, why = plain, h.mayRiseTo(machine.LevelOf(plain), st)
		}
	}
	if why != raft.WhyNone && st.Role != raft.Leader {
		// The leader may know more. The request cannot be left to the core, because an earlier
		// input of the same step may make this server the leader.
		return raft.WhyNotLeader
	}
	return why
}

// mayPromote returns raft.WhyOldMember if one of the servers would gain a vote although it is too
// old to receive the log.
func (h *Host) mayPromote(voters []raft.NodeID, st *raft.Status) raft.Reason {
	conf, _ := st.Config.Unpack() // cannot fail: the core has validated the configuration
	for _, id := range voters {
		if a := h.levels.Announced(id); a.Known && a.Level < h.Level() && !conf.Voter(id) {
			return raft.WhyOldMember
		}
	}
	return raft.WhyNone
}

// maySend reports whether the addressee of a message is known to be able to apply its contents.
func (h *Host) maySend(m *raft.Message) bool {
	var entries []raft.Entry
	if a, is := m.Body.(*raft.AppendEntries); is && !a.Heartbeat() {
		entries = a.Entries
	} else if m.Body.Kind() != raft.KindInstallSnapshot {
		return true
	}

	a := h.levels.Announced(m.To)
	if !a.Current {
		a.Level = 0 // until its response to the next heartbeat confirms the level
	}
	switch {
	case a.Level >= machine.MaxLevel:
		return true
	case a.Level < h.Level(), !a.Current && m.Lacks(): // do not read the disk for an absent member
		return false
	}

	// The group's level does not cover uncommitted entries, nor the entries before a snapshot that
	// did not record the level.
	for i := range entries {
		e := &entries[i]
		if level, ok := h.levelOf(e); !ok || level > a.Level {
			if e.Index <= h.applied {
				h.recordLevel(e)
			}
			return false
		}
	}
	return true
}
