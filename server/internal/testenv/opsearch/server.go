package opsearch

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// server is one machine, with its settings, its data directory and, while it runs, its replicas.
type server struct {
	cluster    *cluster
	id         raft.NodeID
	list       []raft.NodeID // Config.Members; nil before the first start
	isNew      bool          // Config.New
	isolated   bool          // it reaches only other isolated servers
	lagging    bool          // it receives no message of the first group, as during a long copy
	stray      bool          // its data is that of a second cluster
	omitsGroup bool          // its settings lack the second group; unused with a catalog
	dirs       [groups]directory

	marked     bool               // its data marker exists
	volume     *[groups]directory // the directories on its volume, while that is not mounted
	logDeleted bool               // dirs exist only until the process stops

	boot      uint32
	startedAt raft.Time
	replicas  [groups]*replica
	hellos    [maxServers + 1]*hello // the last one from each peer
}

// directory is the durable state of one replica.
type directory struct {
	image    raft.Image
	snapshot []byte
	founders string        // the text of the founders file
	founding []raft.NodeID // the voters in groups/NAME.json

	// These fields are known only to the search.
	contacts []raft.NodeID // the members with data that have contacted the server
	listed   []raft.NodeID // those members, and the members that they listed
	shown    raft.Mark     // the end of the longest log that a candidate has shown to the server
	shownBy  raft.NodeID
	used     bool // a server has started on it
	wiped    bool // it has replaced an earlier directory
}

func (d *directory) lastIndex() raft.Index {
	return d.image.Base.Index + raft.Index(len(d.image.Entries))
}

// hello is what a server announces on a connection.
type hello struct {
	boot    uint32
	records [groups]*wire.Record
}

// addedGroup describes the second group. Its fields are set only if the group is in the catalog.
type addedGroup struct {
	catalog.Founding
	entry raft.Mark // the entry of the first group that adds it to the catalog
}

func (s *server) running() bool { return s.replicas[0] != nil }

// embedded reports whether the server is a Go program. 'raftarium serve' checks its flags against
// the directory, and has no public flag for Config.New.
func (s *server) embedded() bool { return s.isNew || s.cluster.Start.Embedded }

func (s *server) start() {
	c := s.cluster
	s.boot, s.startedAt = s.boot+1, c.now
	c.logf("%v starts: list %v, New %v", s.id, s.list, s.isNew)
	voters := s.open(0, s.list, s.isNew)
	if d := &s.dirs[1]; d.founding == nil && c.added != nil && !c.Start.Catalog &&
		!s.omitsGroup {
		d.founding = voters
	}
	if founding := s.dirs[1].founding; founding != nil {
		s.open(1, founding, s.isNew)
	}
}

// stop kills the server. Writes that are not durable are lost.
func (s *server) stop() {
	clear(s.replicas[:])
	clear(s.hellos[:])
	s.cluster.disconnect(s.id)
	if s.logDeleted {
		s.logDeleted = false
		s.wipe()
	}
}

func (s *server) restart() {
	s.stop()
	s.start()
}

// wipe stops the server and gives it an empty directory.
func (s *server) wipe() {
	s.stop()
	s.dirs, s.isNew, s.stray = [groups]directory{{wiped: true}, {wiped: true}}, false, false
	s.cluster.checkSurvivors()
}

func (s *server) sendHello(to *server, delay raft.Time) {
	h := &hello{boot: s.boot}
	for group, r := range s.replicas {
		if r != nil {
			h.records[group] = r.gate.record()
		}
	}
	s.cluster.transmit(s.id, to.id, delay, func() {
		to.hellos[s.id] = h
		for _, r := range to.replicas {
			if r != nil {
				r.meet(s.id, h)
				r.step()
			}
		}
	})
}

// announce sends the hello again. As on real connections, later messages can overtake it.
func (s *server) announce() {
	for _, to := range s.cluster.servers {
		s.sendHello(to, 2*networkDelay)
	}
}

// lacksGroup reports whether the server's catalog has a group that the server does not run yet.
func (s *server) lacksGroup() bool {
	c := s.cluster
	return c.added != nil && c.Start.Catalog && s.running() && !s.stray && s.replicas[1] == nil &&
		s.replicas[0].host.Applied() >= c.added.entry.Index && c.histories[0].has(c.added.entry)
}

// reconcileGroups does what groups.Set.Reconcile does on each server.
func (c *cluster) reconcileGroups() {
	for _, s := range c.servers {
		if s.lacksGroup() {
			s.dirs[1].founding = c.added.Members
			s.open(1, c.added.Members, s.isNew || c.added.Boots[s.id] == s.boot)
		}
		if r := s.replicas[1]; r != nil {
			r.syncMembers()
		}
	}
	c.continueChange()
}
