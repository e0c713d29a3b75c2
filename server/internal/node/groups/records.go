package groups

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// This file gives each group its founders.Gate, and connects the gates to the peers' hellos.

// findMarker looks for the server's data marker, and lets the node create it if there is none.
func (g *group) findMarker() {
	c := &g.cfg
	if c.MarkerDir == "" || c.Store == store.KindMemory {
		return
	}

	path := founders.MarkerPath(c.MarkerDir, c.Node.Raft.ID, c.Cluster)
	if founders.HasMarker(c.Node.FS, path) {
		g.marker, c.New = path, false // the marker proves that the server has run before
	} else {
		c.Node.NewMarker = path
	}
}

// openGate compares the group's settings with its founders file and its data.
func (g *group) openGate(st store.Store, im *raft.Image) (err error) {
	n := &g.cfg.Node
	n.MachineType = loop.MachineTypeOf(g.machine)
	_, isKV := g.machine.(*machine.KV)
	bodies := store.Bodies{Store: st}
	start := founders.Start{Image: im, Whole: bodies.Whole,
		Raft: n.Raft, Dir: n.Dir, Machine: n.MachineType.BackupName, Wraps: n.MachineType.Wraps,
		Wrapped: !isKV, Marker: g.marker, Name: g.name, Additional: n.First != nil,
		FromCatalog: n.First != nil && n.First.MachineType.Name == "kv"}
	if n.Dir != "" {
		if start.File, err = founders.Read(n.FS, n.Dir, start.Machine); err != nil {
			return err
		}
	}
	gate, warnings, err := start.Open()
	if err != nil {
		return err
	}
	for _, warning := range warnings {
		n.Log.Warn(warning, "node", n.Raft.ID.String())
	}
	n.Gate, n.Raft.Members = gate, gate.InitialVoters()
	g.unknownMachine = start.HasData() && !start.File.HasMachine && !start.FromCatalog
	return nil
}

// explainRestoreError adds a likely cause to the error of a machine that cannot restore the
// snapshot of a directory from an earlier release.
func (g *group) explainRestoreError(err error) error {
	if !g.unknownMachine || g.image.Snapshot.Index == 0 {
		return err
	}
	return fmt.Errorf("%w; %s does not record its state machine; start the server with the "+
		"state machine that wrote the data", err, g.cfg.Node.Dir)
}

// announce adds this server's records to its hello.
func (s *Set) announce(h *peers.Hello) {
	h.Process, h.Serial = s.process, s.serial.Add(1)
	h.Record, h.GroupRecords = s.first.node.Record(), map[string]*wire.Record{}
	for _, g := range s.all()[1:] {
		h.GroupRecords[g.name] = g.node.Record()
	}
}

// meet passes the records in a peer's hello to the groups. It skips an additional group whose
// record is unchanged, because a peer repeats the records of all groups whenever one of them
// changes.
func (s *Set) meet(h *peers.Hello) {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := s.hellos[h.From]
	restarted := last == nil || last.Process != h.Process
	if !restarted && h.Serial < last.Serial {
		return // a newer hello has already arrived on another connection
	}
	s.hellos[h.From] = h
	s.first.node.Meet(h.From, h.Process, founders.WithGroups(h.Record, h.GroupRecords))
	for _, g := range s.additional {
		if record := h.GroupRecords[g.name]; restarted ||
			!reflect.DeepEqual(record, last.GroupRecords[g.name]) {
			g.node.Meet(h.From, h.Process, record)
		}
	}
}

// announceDelay lets one hello carry the changed records of many additional groups.
const announceDelay = 200 * time.Millisecond

// announceSoon sends the hello again after announceDelay, unless that is already scheduled.
func (s *Set) announceSoon() {
	if !s.announcing.Swap(true) {
		time.AfterFunc(announceDelay, func() {
			s.announcing.Store(false)
			s.first.node.Peers.ResendHello()
		})
	}
}

// viewChanged announces the record of an additional group if it has changed, and adds the group to
// the inventory once it is founded.
func (s *Set) viewChanged(name string, was, is *founders.View) {
	if is.Founded && !was.Founded {
		s.first.node.RecordGroup(name)
	}
	switch {
	case !slices.Equal(was.Record.Voters, is.Record.Voters): // a follower may adopt them
		s.first.node.Peers.ResendHello()
	case !reflect.DeepEqual(was.Record, is.Record):
		s.announceSoon()
	}
}

// firstViewChanged announces a changed record of the first group, and informs the other groups.
func (s *Set) firstViewChanged(was, is *founders.View) {
	if !reflect.DeepEqual(was.Record, is.Record) {
		s.first.node.Peers.ResendHello()
	}
	for _, g := range s.all()[1:] {
		g.node.FollowFirst()
	}
}
