package opsearch

import (
	"reflect"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/wire"
)

// currentGate drives the real founders.Gate, as the node loop of a server does. It also runs
// release 0.8, with the differences in release08.go.
type currentGate struct {
	*founders.Gate
	r           *replica
	view, first *founders.View // as last announced, and as last passed to FollowFirst
	configured  []raft.NodeID  // the initial voters in the settings
}

func openCurrent(r *replica, cfg *raft.Config, im *raft.Image) gate {
	start := founders.Start{File: founders.Parse(r.dir.founders, "kv"), Image: im,
		Whole: func(e raft.Entry) (raft.Entry, error) { return e, nil },
		Settings: founders.Settings{Raft: *cfg, Dir: dirName, Machine: "kv", Name: groupName,
			Marker: r.markerPath(), Additional: r.group > 0,
			FromCatalog: r.group > 0 && r.Start.Catalog}}
	if r.checksFlags() && start.File.Contradicts(cfg.Members) != nil {
		r.refuseFlags()
	}

	hasVotersFrom07 := r.dir.writer == Release07 && start.HasData() && start.File.Voters != nil
	if hasVotersFrom07 && !slices.Equal(start.File.Voters, r.histories[r.group].founders) {
		r.guessed = true
	}

	g, _, err := start.Open()
	if err != nil {
		panic(err) // all servers have the same state machine
	}

	configured := cfg.Members
	cfg.Members, r.dir.writer = g.InitialVoters(), r.server.release()
	return &currentGate{Gate: g, r: r, configured: configured}
}

func (g *currentGate) record() *wire.Record {
	if g.r.server.release() == Release08 {
		return record08(&g.View().Record)
	}
	return &g.View().Record
}

func (g *currentGate) meet(id raft.NodeID, boot uint32, record *wire.Record) {
	g.Meet(id, boot, record)
}

func (g *currentGate) admit(m *raft.Message) bool { return g.Admit(m) == founders.Deliver }

func (g *currentGate) update() {
	r := g.r
	g.Observe(r.now, &r.status)
	if first := r.server.replicas[0].gate.(*currentGate); first != g && first.view != g.first {
		g.first = first.view
		g.FollowFirst(g.first)
	}

	if r.server.release() == Release08 {
		g.steer08()
	} else {
		g.Steer(r.host)
	}

	if r.group > 0 && g.View().Founded && (g.view == nil || !g.view.Founded) {
		first := r.server.replicas[0]
		first.later(0, func() { first.gate.(*currentGate).RecordGroup(groupName) })
	}

	if file := g.NextSave(); file != nil && g.view == nil { // a server waits for this at its start
		g.saved(file)
	} else if file != nil {
		r.later(fileWriteDelay, func() {
			r.writesLeft--
			g.saved(file)
		})
	}

	was := g.view
	g.view = g.View()
	switch {
	case was == g.view, was != nil && reflect.DeepEqual(was.Record, g.view.Record):
	case r.group == 0, was != nil && !slices.Equal(was.Record.Voters, g.view.Record.Voters):
		r.server.announce()
	default:
		r.later(announceDelay, r.server.announce)
	}
}

func (g *currentGate) saved(file *founders.File) {
	if d := g.r.dir; g.r.server.release() == Release08 {
		d.founders = rewrite08(d.founders, *file)
	} else {
		d.founders = string(file.Encode())
	}
	for _, m := range g.Saved(nil) {
		g.r.receive(&m)
	}
}

func (g *currentGate) mismatches() []wire.Mismatch {
	view := *g.View()
	view.Record = *g.record() // release 0.8 does not know of stranded learners
	return view.Mismatches(func(id raft.NodeID) bool { return g.r.connected(id, g.r.server.id) })
}

// holders returns the servers for which the replica waits.
func (r *replica) holders() []raft.NodeID {
	if g, ok := r.gate.(*currentGate); ok {
		return g.view.Holders
	}
	return nil
}
