package sim

import (
	"errors"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file simulates servers of different versions (Config.MixedVersions), and checks the rules
// for feature levels in raft/host/level.go. An old server runs the same code as a new one, but
// announces a level without TTLs. The checks are that it never receives or saves a command or a
// snapshot that needs a higher level, and that a leader which has applied a write with a TTL never
// again refuses one because of a member's version.

// oldLevel is the feature level of an old server, which is that of release 0.2.
const oldLevel = 2

// version is the state of a server's installation. It survives restarts.
type version struct {
	old    bool // until the upgrade of all servers; see isOld
	hasTTL bool // its disk has held data that an old version cannot read, which bars a downgrade
}

// isOld reports whether s runs the old version.
func (c *Cluster) isOld(s *server) bool { return s.version.old && !c.upgraded() }

// level returns the feature level that s announces.
func (c *Cluster) level(s *server) uint32 {
	if c.isOld(s) {
		return oldLevel
	}
	return machine.MaxLevel
}

// linkVersions is the state of one link that concerns versions.
type linkVersions struct {
	announced host.Announcement // what the receiver knows about the sender
	// lastBefore is the sender's last event before the receiver was downgraded. Messages up to it
	// were lost with the connection to the earlier process.
	lastBefore trace.EventID
}

var _ host.LevelEnv = env{}

// mixesVersions reports whether the run has servers of different versions.
func (c *Config) mixesVersions() bool { return c.MixedVersions && c.auditsStore() && c.KeyTTL > 0 }

// versions randomizes MixedVersions. It is used from version 7 of the settings generator
// (Config.Reach) on.
func (d *drawer) versions(cfg *Config) {
	if cfg.KeyTTL > 0 && d.chance(2) {
		// A leader removes retry guards while a member is old, so sessions must not be evicted.
		cfg.MixedVersions, cfg.MaxSessions = true, 0
	}
}

// chooseVersion selects the version with which a server starts, and resets what is known about
// versions on its links. Half of the starts also lose the announcements that the server had saved.
func (c *Cluster) chooseVersion(s *server) {
	if !c.cfg.mixesVersions() {
		return
	}

	r := c.rand.Split("version", uint64(s.id)<<32|uint64(s.boot))
	wasOld, forgets := s.version.old, r.Below(2) == 0
	// Founders are rarely old, because otherwise few runs would ever write a TTL.
	oneIn := int64(3)
	if s.boot == 0 && slices.Contains(c.founders, s.id) {
		oneIn = 8
	}
	s.version.old = r.Below(oneIn) == 0 && !s.version.hasTTL && !c.upgraded()

	for i := range c.servers {
		peer := &c.servers[i]
		if peer.id == 0 || peer == s { // at the start of a run, later servers have no ID yet
			continue
		}

		in, out := &c.link(peer.id, s.id).versions, &c.link(s.id, peer.id).versions
		in.announced.Current, out.announced.Current = false, false
		if forgets {
			in.announced = host.Announcement{}
		}

		if s.version.old && !wasOld {
			in.lastBefore = trace.EventID{Boot: peer.boot + 1}
			if peer.host != nil {
				in.lastBefore = trace.EventID{Boot: peer.boot, N: peer.host.Events()}
			}
		}
	}
}

// scheduleUpgrade sets Config.UpgradeAt when the faults end, so that old servers can catch up. It
// is a setting and not a command, because one more command would change the runs of released links.
func (c *Cluster) scheduleUpgrade() {
	if c.cfg.mixesVersions() && !c.upgraded() {
		c.cfg.UpgradeAt = c.now
	}
}

// upgraded reports whether all servers have been upgraded. Several things can happen at the time
// UpgradeAt. The CommandHealAll that ends the faults is an action, so the upgrade has the same
// order among them in a run and in its replay.
func (c *Cluster) upgraded() bool {
	at := c.cfg.UpgradeAt
	return at > 0 && (c.now > at || c.healedAt == at)
}

// maybeNeverStart stops a third of the new servers for good, before they have sent any message.
func (c *Cluster) maybeNeverStart(s *server) {
	if !c.cfg.mixesVersions() || s.host == nil {
		return
	}
	if r := c.rand.Split("absent", uint64(s.id)); r.Below(3) == 0 {
		c.crash(s, downcause.NeverStarted, true)
		s.gone = "it was added, but never started"
	}
}

// sentToEarlierVersion reports whether m was sent before its receiver s was downgraded.
func (c *Cluster) sentToEarlierVersion(s *server, m *raft.Message) bool {
	last := &c.link(m.From, s.id).versions.lastBefore
	return m.FromBoot < last.Boot || (m.FromBoot == last.Boot && m.ID <= last.N)
}

// receiveVersion lets s learn the version of a message's sender, as a real server does from the
// handshake of the connection. It also checks that s can apply the message.
func (c *Cluster) receiveVersion(s *server, m *raft.Message) {
	if !c.cfg.mixesVersions() {
		return
	}
	if from := c.server(m.From); from.boot == m.FromBoot {
		c.link(m.From, s.id).versions.announced = host.Announcement{Level: c.level(from),
			Known: true, Current: true}
	}
	switch b := m.Body.(type) {
	case *raft.AppendEntries:
		c.auditOld(s, slices.ContainsFunc(b.Entries, needsTTLs))
	case *raft.InstallSnapshot:
		c.auditOld(s, c.audit.includesTTL(b.Snapshot.Index))
	}
}

// auditSaved checks that a server can apply what it writes to its disk.
func (c *Cluster) auditSaved(s *server, w *raft.Write) {
	if !c.cfg.mixesVersions() {
		return
	}
	if slices.ContainsFunc(w.Entries, needsTTLs) ||
		(w.Chunk != nil && c.audit.includesTTL(w.Chunk.Snapshot.Index)) {
		s.version.hasTTL = true
		c.auditOld(s, true)
	}
}

// needsTTLs reports whether an entry has an operation that release 0.2 does not know.
func needsTTLs(e raft.Entry) bool {
	return e.Kind == raft.EntryCommand && len(e.Data) > 0 && machine.Op(e.Data[0]) > machine.OpList
}

// includesTTL reports whether a write with a TTL was committed at or before index i.
func (a *storeAudit) includesTTL(i raft.Index) bool { return a.firstTTL != 0 && a.firstTTL <= i }

func (c *Cluster) auditOld(s *server, needsNew bool) {
	if c.isOld(s) && needsNew {
		c.violation(checkVersions, s.id, fmt.Sprintf("%v runs an old version, and was given data "+
			"that it cannot apply.", s.id))
	}
}

func refusedForVersion(a *trace.Answered) bool {
	return a.Why == raft.WhyOldMember || a.Why == raft.WhyUnannounced
}

// auditRefusal checks that a server refuses a client's write because of a member's version only
// until it has applied the first write with a TTL.
func (c *Cluster) auditRefusal(s *server, a *trace.Answered) {
	if !refusedForVersion(a) || !c.audit.includesTTL(s.host.Status().Applied) {
		return
	}
	for i := range c.clients {
		if cl := &c.clients[i]; cl.request == a.Request && cl.what == wantWrite {
			c.violation(checkVersions, s.id, fmt.Sprintf("%v refused a write because of a "+
				"member's version, although it has applied the write with a TTL at index %d.", s.id,
				c.audit.firstTTL))
		}
	}
}

// Announced implements host.LevelEnv.
func (e env) Announced(id raft.NodeID) host.Announcement {
	switch {
	case id == e.id:
		return host.Announcement{Level: e.c.level(e.c.server(id)), Known: true, Current: true}
	case !e.c.known(id):
		return host.Announcement{}
	}
	return e.c.link(id, e.id).versions.announced
}

// Body implements host.LevelEnv.
func (e env) Body(entry raft.Entry) ([]byte, error) {
	a := &raft.AppendEntries{Entries: []raft.Entry{entry}}
	m := raft.Message{From: e.id, To: e.id, Body: a}
	if !e.c.loadBodies(&m) {
		return nil, errors.New("it cannot be read from the disk")
	}
	return m.Body.(*raft.AppendEntries).Entries[0].Data, nil
}
