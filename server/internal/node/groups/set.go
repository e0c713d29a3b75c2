// Package groups owns the Raft groups of one server: it recovers, starts and stops them, and routes
// HTTP requests to them.
//
// Every server runs the first group (wire.FirstGroup), and may run additional groups. Each group
// has its own log, state machine and leader. All groups share the server's port, peer connections,
// address book and boot number (which grows with each restart).
//
// The first group is the source of truth for the others. Its key-value store holds the catalog of
// groups (see package catalog), and its membership is the membership that every group should have.
// Set.Reconcile applies both, and package groupsync decides about the members.
//
// The server calls the methods of a Set in this order: Open, Start, Reconcile, and then, after
// Reconcile has returned, Drain, HandOver, StepDown, Stop, AwaitStreams, Flush and Close. It may
// call Drain and Halt at any time after Start.
//
// The catalog's keys cannot be written by clients, and reach even a server that was down. A
// dedicated group would need its own bootstrap.
package groups

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/node/diskspace"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// Set holds the Raft groups of a server. Groups can be added while the server runs, but are never
// removed.
type Set struct {
	first *group
	log   *slog.Logger

	refusedGroups sync.Once     // logs that a custom store cannot hold the catalog's groups
	announcing    atomic.Bool   // see announceSoon
	configured    atomic.Bool   // addConfigured has returned
	process       uint32        // see peers.Hello.Process
	serial        atomic.Uint64 // see peers.Hello.Serial

	loggedStartFailure map[string]time.Time // by group; only watchCatalog accesses it

	mu         sync.RWMutex
	additional []*group                     // sorted by name; guarded by mu
	hellos     map[raft.NodeID]*peers.Hello // the last one from each peer; guarded by mu
}

// New returns a Set whose first group is served by service, and adds the routes of /v1/groups to
// service. It does no I/O.
func New(cfg *Config, service *api.Service) *Set {
	s := &Set{first: &group{name: wire.FirstGroup, cfg: *cfg, api: service},
		hellos: map[raft.NodeID]*peers.Hello{}, process: max(rand.Uint32(), 1),
		loggedStartFailure: map[string]time.Time{},
		log:                cfg.Node.Log.With("node", cfg.Node.Raft.ID.String())}
	s.first.cfg.Node.Budget = diskspace.NewBudget(int64(testhook.MiB))
	service.Groups = s
	service.Mounted = []api.Mount{
		{Pattern: "GET /v1/groups", Internal: true,
			Handler: service.Guard.Client(http.HandlerFunc(s.serveList))},
		{Pattern: "POST /v1/groups", Internal: true,
			Handler: service.Guard.Admin(service.ServeAddGroup(s.checkRequest, s.confirmNew,
				s.awaitLeader))}}
	return s
}

// Open recovers all groups from their stores without starting them, and returns the first group's
// node. That group uses the state machine m, or Config.Machine if m is nil. Open fills in the store
// and the boot number of transport, and calls the callback loaded once the first group's store has
// been read, before it uses the machine. If Open or that callback fails, it closes all stores.
func (s *Set) Open(ctx context.Context, m machine.StateMachine, transport *peers.Peers,
	loaded func() error) (*loop.Node, error) {
	s.first.machine, s.first.cfg.Node.OnViewChange = m, s.firstViewChanged
	transport.Announce, transport.Meet = s.announce, s.meet
	err := s.first.open(ctx, loaded, func(st store.Store) *peers.Peers {
		transport.Book.Load()
		transport.Store, transport.Self.Boot = st, s.first.boot
		return transport
	})
	if err != nil {
		return nil, err
	}
	if err := s.openAdditional(ctx); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s.first.node, nil
}

// openAdditional opens the additional groups that have data on this server.
func (s *Set) openAdditional(ctx context.Context) error {
	cfg := &s.first.cfg
	known, err := cfg.readFoundings()
	if err != nil {
		return err
	}
	// Normally Reconcile creates Config.Groups by adding them to the catalog of groups, which is
	// stored in the first group. Only a key-value machine can store the catalog. With any other
	// state machine, each server creates these groups directly.
	if s.first.node.MachineType.Name != "kv" {
		for _, name := range cfg.Groups {
			if known[name] == nil && name != wire.FirstGroup {
				known[name] = &catalog.Founding{Members: cfg.Node.Raft.Members,
					Machine: cfg.Machine}
			}
		}
	}
	for name, f := range known {
		g, err := s.openGroup(ctx, name, f)
		if err != nil {
			return err
		}
		s.insert(g)
	}
	return nil
}

// openGroup recovers or creates an additional group. It neither starts the group nor adds it to s.
func (s *Set) openGroup(ctx context.Context, name string, f *catalog.Founding) (*group, error) {
	g := &group{name: name, cfg: s.first.cfg.forGroup(name, f, s.first.boot), boot: s.first.boot}
	g.cfg.Node.First = s.first.node
	g.cfg.Node.OnViewChange = func(was, is *founders.View) { s.viewChanged(name, was, is) }
	g.cfg.Node.Failure = nil
	// All groups share a disk, so the failure of one group stops the whole server.
	g.cfg.Node.Fatal = func(err error) {
		s.first.node.Fail(fmt.Errorf("the group %s has stopped: %w", name, err))
	}

	read := metrics.Config{Group: name, Status: func() raft.Status { return g.node.Status() },
		Lag: func() map[raft.NodeID]raft.Index { return g.node.Lag() }}
	first, transport := s.first.api, s.first.node.Peers
	g.api = &api.Service{Group: name, Meter: metrics.New(&read), Shared: first.Shared}
	for _, m := range first.Mounted {
		if h, ok := m.Handler.(interface {
			OfGroup(name string) http.Handler
		}); ok {
			g.api.Mounted = append(g.api.Mounted, api.Mount{Pattern: m.Pattern,
				Handler: h.OfGroup(name)})
		}
	}

	err := g.cfg.writeFounding(name, f)
	if err == nil {
		err = g.open(ctx, func() error { return nil }, func(st store.Store) *peers.Peers {
			return transport.ForGroup(g.cfg.Node.Raft.Group, g.cfg.Cluster, st)
		})
	}
	if err != nil {
		return nil, fmt.Errorf("the group %s: %w", name, err)
	}

	transport.Join(g.node.Peers)
	first.Meter.Add(name, g.api.Meter)

	switch s.first.machine.(type) {
	case *machine.KV, *machine.Ledger:
	default:
		s.log.Warn("the group runs a built-in state machine; the registered machine runs only in "+
			"the first group", "group", name, "machine", f.Machine)
	}
	return g, nil
}

// Start starts the nodes of all groups that Open has recovered.
func (s *Set) Start() {
	for _, g := range s.all() {
		g.start()
	}
}

// Len returns the number of groups, including the first.
func (s *Set) Len() int {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return 1 + len(s.additional)
}

// all returns the first group followed by the additional groups.
func (s *Set) all() []*group {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return append([]*group{s.first}, s.additional...)
}

// find returns the group with the given name, or nil if this server does not have it.
func (s *Set) find(name string) *group {
	if name == wire.FirstGroup {
		return s.first
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	i, found := slices.BinarySearchFunc(s.additional, name, byName)
	if !found {
		return nil
	}
	return s.additional[i]
}

// insert adds a group, and tells it what the server already knows about its peers.
func (s *Set) insert(g *group) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i, _ := slices.BinarySearchFunc(s.additional, g.name, byName)
	s.additional = slices.Insert(s.additional, i, g)
	for _, h := range s.hellos {
		g.node.Meet(h.From, h.Process, h.GroupRecords[g.name])
	}
	if g.node.View().Founded {
		s.first.node.RecordGroup(g.name)
	}
	g.node.FollowFirst()
	s.announceSoon()
}

func byName(g *group, name string) int { return strings.Compare(g.name, name) }
