package opsearch

import (
	"reflect"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/wire"
)

// gate drives the real founders.Gate, as the node loop of a server does.
type gate struct {
	*founders.Gate
	r           *replica
	view, first *founders.View // as last announced, and as last passed to FollowFirst
}

func openGate(r *replica, cfg *raft.Config, im *raft.Image) *gate {
	start := founders.Start{File: founders.Parse(r.dir.founders, "kv"), Image: im,
		Whole: func(e raft.Entry) (raft.Entry, error) { return e, nil },
		Raft:  *cfg, Dir: dirName, Machine: "kv", Name: groupName,
		Marker: r.markerPath(), Additional: r.group > 0,
		FromCatalog: r.group > 0 && r.Start.Catalog}
	checksFlags := r.group == 0 && !r.server.embedded()
	if checksFlags && start.File.Contradicts(cfg.Members) != nil {
		r.fail("restartable", "%v refuses its unchanged flags", r.server.id)
	}

	g, _, err := start.Open()
	if err != nil {
		panic(err) // all servers have the same state machine
	}

	cfg.Members = g.InitialVoters()
	return &gate{Gate: g, r: r}
}

func (g *gate) record() *wire.Record { return &g.View().Record }

// update must be called before and after each step of the host.
func (g *gate) update() {
	r := g.r
	g.Observe(r.now, &r.status)
	if first := r.server.replicas[0].gate; first != g && first.view != g.first {
		g.first = first.view
		g.FollowFirst(g.first)
	}

	g.Steer(r.host)

	if r.group > 0 && g.View().Founded && (g.view == nil || !g.view.Founded) {
		first := r.server.replicas[0]
		first.later(0, func() { first.gate.RecordGroup(groupName) })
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

func (g *gate) saved(file *founders.File) {
	g.r.dir.founders = string(file.Encode())
	for _, m := range g.Saved(nil) {
		g.r.receive(&m)
	}
}

func (g *gate) mismatches() []wire.Mismatch {
	isConnected := func(id raft.NodeID) bool { return g.r.connected(id, g.r.server.id) }
	return g.View().Mismatches(isConnected)
}
