package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/node/catalog"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/transport/peers"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// FirstGroup is the name of the group that every server has. Paths that name no group mean it.
const FirstGroup = wire.FirstGroup

// MaxGroups is how many groups a server can have, the first one included.
const MaxGroups = wire.MaxGroups

// CheckGroup returns what is wrong with the name of a group.
func CheckGroup(name string) error { return catalog.CheckName(name) }

// validateGroups returns what is wrong with the names of groups.
func (c *Config) validateGroups() error {
	for i, name := range c.Groups {
		if err := CheckGroup(name); err != nil {
			return fmt.Errorf("Groups: %w", err)
		}
		if slices.Contains(c.Groups[:i], name) {
			return fmt.Errorf("Groups contains %s twice", name)
		}
	}
	if len(c.Groups) >= MaxGroups {
		return fmt.Errorf("Groups has %d names; a server has at most %d groups, with the first one",
			len(c.Groups), MaxGroups)
	}
	return nil
}

// groups are the groups of a server beside the first one, sorted by their names.
type groups struct {
	mu  sync.RWMutex
	all []*group
}

// groups returns all groups, the first one first.
func (s *Server) groups() []*group {
	s.others.mu.RLock()
	defer s.others.mu.RUnlock()
	return append([]*group{&s.group}, s.others.all...)
}

// find returns a group by its name; nil if this server does not have it.
func (s *Server) find(name string) *group {
	if name == FirstGroup {
		return &s.group
	}
	s.others.mu.RLock()
	defer s.others.mu.RUnlock()
	i, found := slices.BinarySearchFunc(s.others.all, name, byName)
	if !found {
		return nil
	}
	return s.others.all[i]
}

func byName(g *group, name string) int { return strings.Compare(g.name, name) }

// put adds a group.
func (gs *groups) put(g *group) {
	gs.mu.Lock()
	defer gs.mu.Unlock()
	i, _ := slices.BinarySearchFunc(gs.all, g.name, byName)
	gs.all = slices.Insert(gs.all, i, g)
}

// together does something for several groups at once, and waits.
func together(all []*group, do func(*group)) {
	var each sync.WaitGroup
	for _, g := range all[1:] {
		each.Go(func() { do(g) })
	}
	do(all[0])
	each.Wait()
}

// close closes the stores.
func (gs *groups) close() error {
	gs.mu.RLock()
	defer gs.mu.RUnlock()
	var errs []error
	for _, g := range gs.all {
		errs = append(errs, g.node.Store.Close())
	}
	return errors.Join(errs...)
}

// openGroups recovers the groups of which this server has data, and those that the settings name.
func (s *Server) openGroups(ctx context.Context) error {
	known, err := s.cfg.foundings()
	if err != nil {
		return err
	}
	if s.machine.Name() != "kv" { // else the cluster has a list of them, see keepGroups
		for _, name := range s.cfg.Groups {
			if known[name] == nil && name != FirstGroup {
				known[name] = &api.Founding{Members: s.cfg.Raft.Members, Machine: s.cfg.Machine}
			}
		}
	}
	for name, f := range known {
		g, err := s.openGroup(ctx, name, f)
		if err != nil {
			return err
		}
		s.others.put(g)
	}
	return nil
}

// openGroup recovers a group, or makes its directory. Its node does not run yet.
func (s *Server) openGroup(ctx context.Context, name string, f *api.Founding) (*group, error) {
	// All groups share a disk, so a server does not go on with some of them.
	g := &group{name: name, cfg: s.cfg.ofGroup(name, f, s.boot), book: s.book, boot: s.boot,
		fatal: func(err error) {
			s.node.Fail(fmt.Errorf("the group %s has stopped: %w", name, err))
		}}
	fail := func(err error) (*group, error) {
		return nil, fmt.Errorf("the group %s: %w", name, err)
	}
	if err := g.cfg.keepFounding(name, f); err != nil {
		return fail(err)
	}
	read := metrics.Reader{Group: name, Status: func() raft.Status { return g.node.Status() },
		Lag: func() map[raft.NodeID]raft.Index { return g.node.Lag() }}
	first := s.api
	g.api = &api.Service{Group: name, Book: s.book, Meter: metrics.New(&read), Guard: first.Guard,
		Timeout: first.Timeout, StreamTime: first.StreamTime, MaxWaiting: first.MaxWaiting,
		MaxBytes: first.MaxBytes, AllowFaults: first.AllowFaults, Build: first.Build}
	for _, m := range first.Mounted {
		if h, ok := m.Handler.(interface {
			OfGroup(name string) http.Handler
		}); ok {
			g.api.Mounted = append(g.api.Mounted, api.Mount{Pattern: m.Pattern,
				Handler: h.OfGroup(name)})
		}
	}
	err := g.recover(ctx, func(st store.Store) *peers.Peers {
		return s.peers.ForGroup(g.cfg.Raft.Group, g.cfg.Cluster, st)
	})
	if err != nil {
		return fail(err)
	}
	s.peers.Join(g.peers)
	first.Meter.Add(name, g.api.Meter)
	return g, nil
}

// ofGroup returns the settings of a group beside the first one.
func (c Config) ofGroup(name string, f *api.Founding, boot uint32) Config {
	c.Cluster = ClusterOf(c.Cluster, name)
	c.Machine = f.Machine
	c.New = c.New || boot == f.Boots[c.ID]
	if c.Machine != "ledger" {
		c.RetainBytes, c.RetainAge = 0, 0
	}
	if c.Store == store.KindFile {
		c.Dir = catalog.Dir(c.Dir, name)
	}
	c.Raft.Group, c.Raft.Members, c.Raft.Seed = GroupOf(c.Cluster), f.Members, randomSeed()
	c.Log = c.Log.With("group", name)
	c.Observe = func(Step) {}
	return c
}

// ClusterOf returns the UUID by which a group of a cluster is told from others: that of the cluster
// for the first one.
func ClusterOf(cluster uuid.UUID, group string) uuid.UUID { return catalog.ID(cluster, group) }
