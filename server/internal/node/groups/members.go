package groups

// This file carries out the decisions of package groupsync.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/groupsync"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// maxParallelChecks is how many groups a membership change checks at once.
const maxParallelChecks = 16

// syncMembers proposes the first group's current members in each additional group that this server
// leads. If a group rejects the change, the next call proposes it again.
func (s *Set) syncMembers(ctx context.Context) {
	first := s.first.node.Status()
	led := map[*group]raft.Status{}
	var members []raft.NodeID
	for _, g := range s.all()[1:] {
		if st := g.node.Status(); groupsync.MayNeedChange(&st, &first) {
			led[g], members = st, append(members, g.node.View().Record.Members...)
		}
	}
	if len(led) == 0 {
		return
	}
	want := groupsync.Current(s.first.api.Poller(ctx, s.localStatus), s.ownConfig(), members)
	if want == nil {
		return
	}
	for g, was := range led {
		g.node.ProposeChange(func(is *raft.Status) *raft.Change {
			return groupsync.NextChange(&was, is, want)
		})
	}
}

// CheckReady implements api.Groups.
func (s *Set) CheckReady(ctx context.Context, change *raft.Change) error {
	poll, config := s.first.api.Poller(ctx, s.localStatus), s.ownConfig()
	return s.checkEach(ctx, func(name string) error {
		return groupsync.CheckReady(poll, name, config, change)
	})
}

// CheckCommitted implements api.Groups.
func (s *Set) CheckCommitted(ctx context.Context, change *raft.Change, appended bool) error {
	if names, err := s.clusterGroups(ctx); err != nil || (appended && len(names) == 0) {
		return err
	}
	poll := s.first.api.Poller(ctx, s.localStatus)
	want := groupsync.Current(poll, s.ownConfig(), nil)
	if want == nil || !groupsync.Includes(want, change) {
		return errors.New("no quorum of the group " + wire.FirstGroup + " confirms the change; " +
			"check its voters with 'raftarium status'")
	}
	return s.checkEach(ctx, func(name string) error {
		return groupsync.CheckCommitted(poll, name, want, s.connected())
	})
}

// checkEach checks the additional groups, except for unused ones (groupsync.IsUnused). It returns
// the first error in the order of their names.
func (s *Set) checkEach(ctx context.Context, check func(name string) error) error {
	names, err := s.clusterGroups(ctx)
	if err != nil {
		return err
	}
	poll := s.first.api.Poller(ctx, s.localStatus)
	record, voters := s.first.node.Record(), s.ownConfig().Voters
	for batch := range slices.Chunk(names, maxParallelChecks) {
		var wg sync.WaitGroup
		errs := make([]error, len(batch))
		for i, name := range batch {
			wg.Go(func() {
				if !groupsync.IsUnused(poll, name, record, voters, s.connected()) {
					errs[i] = check(name)
				}
			})
		}
		wg.Wait()
		if err := cmp.Or(errs...); err != nil {
			return err
		}
	}
	return nil
}

// clusterGroups returns the sorted names of the cluster's additional groups, including those that
// this server does not run.
func (s *Set) clusterGroups(ctx context.Context) ([]string, error) {
	record := s.first.node.Record()
	names := record.Groups
	if s.first.api.HoldsGroups() {
		// Until addConfigured has returned, the catalog may still lack some groups of
		// Config.Groups, so include those groups explicitly.
		if !s.configured.Load() {
			names = append(names, s.first.cfg.Groups...)
		}
		list, err := s.first.api.KnownGroups(ctx)
		if err != nil {
			return nil, fmt.Errorf("could not read the list of groups: %w", err)
		}
		names = slices.AppendSeq(names, maps.Keys(list))
	}

	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, g := range s.additional {
		names = append(names, g.name)
	}
	for _, id := range record.Members {
		if h := s.hellos[id]; h != nil {
			names = slices.AppendSeq(names, maps.Keys(h.GroupRecords))
		}
	}

	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		return name == wire.FirstGroup || catalog.CheckName(name) != nil
	}), nil
}

func (s *Set) ownConfig() *wire.Configuration {
	return &s.localStatus(wire.FirstGroup).Configuration
}

// localStatus returns this server's status in a group, or nil if it does not run the group.
func (s *Set) localStatus(name string) *wire.Metadata {
	if g := s.find(name); g != nil {
		return new(g.api.Metadata())
	}
	return nil
}

// connected returns this server and those that are connected to it.
func (s *Set) connected() []raft.NodeID {
	return slices.Collect(maps.Keys(s.first.node.Peers.Boots()))
}
