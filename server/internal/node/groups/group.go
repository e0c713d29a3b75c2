package groups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/metafile"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/node/historyfile"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// group is this server's replica of one Raft group: the node, which owns the store and the state
// machine, and the HTTP API of that node.
type group struct {
	name    string
	cfg     Config
	machine machine.StateMachine
	api     *api.Service
	boot    uint32 // counts up with each restart of the server; the same in all groups
	node    *loop.Node
	image   *raft.Image // the state that was loaded from the store; nil once the node has started

	identity *store.File // holds the data directory of a custom store; otherwise nil

	unknownMachine bool   // its directory has data, but does not record the machine
	marker         string // the path of the data marker, if that existed at the start

	handlerOnce sync.Once
	handler     http.Handler // see routes
}

// open opens the store and creates the node from its contents, without starting the node. It calls
// the callback loaded once the store has been read, and the callback connect to obtain the group's
// transport. If open fails, it closes the store.
func (g *group) open(ctx context.Context, loaded func() error,
	connect func(store.Store) *peers.Peers) (err error) {
	g.findMarker()
	st, err := g.openStore(ctx)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, g.closeStore(st))
		}
	}()

	im, err := st.Load()
	if err != nil {
		return fmt.Errorf("loading the %s store: %w", st.Kind(), err)
	}
	if g.mayHaveLostData(&im) {
		im.AddDamage(raft.DamageEmpty) // the store itself records every other kind of data loss
	}

	bodies := store.Bodies{Store: st}
	if err = bodies.Newest(&im, g.cfg.Node.Raft.KeepBytes); err != nil {
		return err
	}
	if err = loaded(); err != nil {
		return err
	}

	if g.machine == nil {
		if g.machine, err = machine.New(g.cfg.Machine); err != nil {
			return err
		}
	}

	if err = g.openGate(st, &im); err != nil {
		return err
	}
	if im.Doubtful {
		g.logDoubt(st, &im)
	}

	g.image = &im
	if g.node, err = g.newNode(ctx, st, connect(st)); err != nil {
		return cmp.Or(ctx.Err(), g.explainRestoreError(err))
	}
	return nil
}

// openStore opens the group's store. For the first group it also assigns the server's boot number,
// which identifies this run and must be greater than that of every earlier run.
func (g *group) openStore(ctx context.Context) (store.Store, error) {
	n, first := &g.cfg.Node, g.name == wire.FirstGroup
	if g.cfg.Store == store.KindMemory {
		var err error
		if first {
			g.boot = uint32(n.Clock() / raft.Second)
			if !g.cfg.New {
				g.boot, err = awaitNextSecond(ctx, n.Clock)
			}
		}
		return logstore.NewMemoryOf(g.cfg.Memory), err
	}
	if g.cfg.CustomStore != nil {
		return g.openCustomStore(ctx)
	}
	if metafile.HasCustomStore(n.FS, n.Dir) {
		return nil, fmt.Errorf("%s belongs to a server whose data is in a custom store: start "+
			"it with Config.CustomStore, or use an empty directory and let it catch up", n.Dir)
	}
	return g.openFileStore(ctx)
}

// openFileStore implements openStore for the store in the data directory.
func (g *group) openFileStore(ctx context.Context) (*store.File, error) {
	n, first := &g.cfg.Node, g.name == wire.FirstGroup
	f, err := logstore.OpenFileWith(n.Dir, store.Identity{Cluster: g.cfg.Cluster, Node: n.Raft.ID},
		n.FS, g.fileOptions())
	if err != nil {
		return nil, err
	}
	for _, note := range f.Report().Notes {
		n.Log.Warn("recovering the store", "node", n.Raft.ID.String(), "note", note)
	}
	if !first {
		return f, nil
	}
	if r := f.Report(); (r.Formatted || r.Copied) && !g.cfg.New {
		_, err = awaitNextSecond(ctx, n.Clock)
	}
	if err == nil {
		g.boot, err = f.NextBoot()
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// fileOptions returns the settings with which the group's store shares the server's disk.
func (g *group) fileOptions() logstore.FileOptions {
	n := &g.cfg.Node
	opt := logstore.FileOptions{Free: g.cfg.free, MayLeave: n.Budget.MayLeave,
		SegmentSize: n.Budget.SegmentSize(n.RetainBytes), Ahead: n.Budget.Step / 4,
		Now:        func() time.Time { return time.UnixMicro(int64(n.Clock())) },
		AwaitSpace: func() bool { return g.node != nil && g.node.AwaitSpace() }}
	if n.First != nil {
		opt.ReserveOf, _ = n.First.Store.(*store.File)
	}
	return opt
}

// newNode completes the template in Config.Node and creates the node from g.image.
func (g *group) newNode(ctx context.Context, st store.Store,
	transport *peers.Peers) (*loop.Node, error) {
	c := g.cfg.Node
	c.Store, c.Machine, c.Peers, c.Meter = st, g.machine, transport, g.api.Meter
	c.Cluster, c.Space = g.cfg.Cluster.String(), g.cfg.space
	c.Readiness = g.api.Readiness
	c.CustomStore = g.cfg.CustomStore != nil
	c.SnapshotBytes = uint64(c.Budget.Segment)
	if c.Dir != "" {
		c.History = &historyfile.File{Ring: &history.Ring{Mutex: &sync.Mutex{}},
			FS: c.FS, Dir: c.Dir}
	}
	if st.Kind() == store.KindMemory {
		c.SnapshotBytes = g.cfg.Memory / 4 // compact the log before it fills the store
	}
	c.Raft.Boot, c.Additional = g.boot, g.name != wire.FirstGroup
	if c.Additional {
		c.GroupName = g.name
	}
	if api.IsKV(g.machine) {
		if c.Raft.MaxEntry >= machine.MaxBatchBytes {
			c.Raft.MaxEntry += api.MaxBatchOverhead // the limit of a batch excludes its encoding
		}
		// A command may be prefixed with a machine.Guard and a TTL, which do not count towards its
		// size limit.
		c.Raft.MaxEntry += api.MaxPrefixBytes
	}
	c.Raft.QuiesceAfter = 0
	if c.Additional {
		c.Raft.QuiesceAfter = cmp.Or(g.cfg.Node.Raft.QuiesceAfter, host.QuiesceAfter)
	}
	return loop.New(ctx, &c, g.image)
}

// start attaches the HTTP API to the node and starts the node's event loop.
func (g *group) start() {
	g.api.Open(g.node)
	g.node.Start(g.image)
	g.image = nil
	testhook.GroupStarted(g.name, g.node.Status)
}
