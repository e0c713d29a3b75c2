package server

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/events/history"
	"github.com/raftarium/raftarium/server/internal/events/history/historyfile"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/internal/transport/peers"
	"github.com/raftarium/raftarium/store"
)

// group is one Raft group at this server: its data, its state machine, and the node that runs them.
// All groups of a server share its port, its connections, its addresses and its incarnation.
type group struct {
	name    string
	cfg     Config // that of the server, with what is the group's own
	machine machine.StateMachine
	api     *api.Service
	book    *address.Book
	boot    uint32 // the number of the incarnation
	peers   *peers.Peers
	node    *loop.Node
	fatal   func(error) // is called when the node stops by itself; may be nil
	image   *raft.Image // what was saved, until the node runs

	changing atomic.Bool // its members are being changed to those of the first group

	routing sync.Once
	handler http.Handler // of a group beside the first one, see routes
}

// recover opens the store and makes the node with what it holds. The node does not run yet, and
// after an error nothing is open. connect makes the connections with the other servers.
func (g *group) recover(ctx context.Context, connect func(store.Store) *peers.Peers) (err error) {
	g.cfg.Observe(StepRecover)
	st, err := g.openStore(ctx)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, st.Close())
		}
	}()
	im, err := st.Load()
	if err != nil {
		return err
	}
	if g.mayHaveForgotten(&im) {
		im.AddDamage(raft.DamageEmpty) // the store has classified all other damage
	}
	bodies := store.Bodies{Store: st}
	if err = bodies.Newest(&im, g.cfg.Raft.KeepBytes); err != nil {
		return err
	}
	g.cfg.Observe(StepLoad)
	if im.Doubtful {
		g.tellDoubt(st, &im)
	}
	if g.machine == nil {
		if g.machine, err = machine.New(g.cfg.Machine); err != nil {
			return err
		}
	}
	g.peers, g.image = connect(st), &im
	g.node, err = g.newNode(st, &im)
	return err
}

// openStore opens the store that was chosen. The first group's store also has the number of the new
// incarnation.
func (g *group) openStore(ctx context.Context) (store.Store, error) {
	first := g.boot == 0
	if g.cfg.Store == store.KindMemory {
		var err error
		if first {
			g.boot = uint32(g.cfg.Clock() / raft.Second)
			if !g.cfg.New {
				g.boot, err = newSecond(ctx, g.cfg.Clock)
			}
		}
		return store.NewMemoryOf(g.cfg.Memory), err
	}
	f, err := store.OpenFileWith(g.cfg.Dir, store.Identity{Cluster: g.cfg.Cluster,
		Node: g.cfg.ID}, g.cfg.FS, store.FileOptions{Now: g.now, Free: g.cfg.free})
	if err != nil {
		return nil, err
	}
	for _, note := range f.Report().Notes {
		g.cfg.Log.Warn("recovering the store", "node", g.cfg.ID.String(), "note", note)
	}
	if !first {
		return f, nil
	}
	if r := f.Report(); (r.Formatted || r.Copied) && !g.cfg.New && !g.cfg.beginsAlone() {
		_, err = newSecond(ctx, g.cfg.Clock)
	}
	if err == nil {
		g.boot, err = f.NextBoot()
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// now returns the wall clock's time as the store asks for it.
func (g *group) now() time.Time { return time.UnixMicro(int64(g.cfg.Clock())) }

// newNode makes the node. Nothing runs yet.
func (g *group) newNode(st store.Store, im *raft.Image) (*loop.Node, error) {
	c := &loop.Config{Raft: g.cfg.Raft, Store: st, Machine: g.machine, Peers: g.peers,
		Meter: g.api.Meter, Log: g.cfg.Log, Clock: g.cfg.Clock, SnapshotEvery: g.cfg.SnapshotEvery,
		SnapshotBytes: loop.LogBytes, RetainBytes: g.cfg.RetainBytes, RetainAge: g.cfg.RetainAge,
		Withhold: g.cfg.Withhold, Cut: g.cfg.Cut, Dir: g.cfg.Dir, FS: g.cfg.FS, Space: g.cfg.space}
	if st.Kind() == store.KindFile {
		c.Past = &historyfile.File{Ring: &history.Ring{}, FS: g.cfg.FS, Dir: g.cfg.Dir}
	}
	if st.Kind() == store.KindMemory {
		c.SnapshotBytes = g.cfg.Memory / 4 // for the log must not fill it
	}
	c.Raft.Boot, c.Fatal, c.Further = g.boot, g.fatal, g.name != FirstGroup
	if api.IsKV(g.machine) {
		c.Raft.MaxEntry += api.MaxPrefixBytes // a guard and a TTL do not count towards the limit
	}
	c.Raft.QuiesceAfter = 0
	if c.Further {
		c.Raft.QuiesceAfter = cmp.Or(g.cfg.Raft.QuiesceAfter, host.QuiesceAfter)
	}
	return loop.New(c, im)
}

// run lets the node take part.
func (g *group) run() {
	g.api.Open(g.node)
	g.node.Start(g.image)
	g.image = nil
}
