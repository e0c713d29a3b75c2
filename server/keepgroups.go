package server

import (
	"context"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/server/wire"
)

// The cluster has a list of its groups in the first one. Each server begins a group when it has
// applied its entry there, and the leader of each group takes care that it has the members of the
// first one.

// How often the list is read at most, and how often the members are compared.
const (
	listPause    = 100 * time.Millisecond
	membersPause = 500 * time.Millisecond
)

// changeTime is how long a change of a group's members is waited for.
const changeTime = 30 * time.Second

// keepGroups does that until ctx ends.
func (s *Server) keepGroups(ctx context.Context) {
	if s.api.HoldsGroups() {
		s.managing.Go(func() { s.followList(ctx) })
		if len(s.cfg.Groups) > 0 {
			s.managing.Go(func() { s.addConfigured(ctx) })
		}
	}
	s.managing.Go(func() {
		tick := time.NewTicker(membersPause)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				s.followMembers(ctx)
			case <-ctx.Done():
				return
			}
		}
	})
}

// addConfigured adds the groups that the settings name to the list.
func (s *Server) addConfigured(ctx context.Context) {
	for _, name := range s.cfg.Groups {
		for name != FirstGroup && ctx.Err() == nil {
			err := s.api.AddGroup(ctx, wire.GroupRequest{Name: name, Machine: s.cfg.Machine})
			if err == nil {
				break
			}
			if p := respond.ProblemOf(err); !p.Retry && p.Outcome != raft.OutcomeUnknown {
				s.cfg.Log.Error("could not add a group", "node", s.cfg.ID.String(), "group", name,
					"why", err.Error())
				break
			}
			wsconn.Sleep(ctx, listPause)
		}
	}
}

// followList begins the groups of the list that are not here yet.
func (s *Server) followList(ctx context.Context) {
	var seen raft.Index
	for ctx.Err() == nil {
		grown := s.node.Grown()
		if applied := s.node.Status().Applied; applied != seen && s.beginListed(ctx) {
			seen = applied
		}
		if seen == s.node.Status().Applied {
			select {
			case <-grown:
			case <-ctx.Done():
			}
		}
		wsconn.Sleep(ctx, listPause)
	}
}

// beginListed reports whether all groups of the list are here.
func (s *Server) beginListed(ctx context.Context) bool {
	list, err := s.api.KnownGroups(ctx)
	if err != nil {
		return false // the node is busy, or ends
	}
	all := true
	for name, f := range list {
		if CheckGroup(name) != nil || s.find(name) != nil {
			continue
		}
		g, err := s.openGroup(ctx, name, f)
		if err != nil {
			all = false
			s.cfg.Log.Error("could not begin a group; trying again", "node", s.cfg.ID.String(),
				"why", err.Error())
			wsconn.Sleep(ctx, time.Second)
			continue
		}
		s.cfg.Log.Info("a group was added", "node", s.cfg.ID.String(), "group", name)
		g.run()
		s.others.put(g)
	}
	return all
}

// followMembers has each group that this server leads take over the members of the first one.
func (s *Server) followMembers(ctx context.Context) {
	first := s.node.Status()
	want, err := first.Config.Unpack()
	if err != nil || want.Joint() {
		return
	}
	for _, g := range s.groups()[1:] {
		st := g.node.Status()
		if st.Role != raft.Leader || st.Config == first.Config || g.changing.Swap(true) {
			continue
		}
		has, err := st.Config.Unpack()
		if err != nil || has.Joint() {
			g.changing.Store(false)
			continue
		}
		replied := g.node.Submit(&loop.Request{Kind: raft.InputChange, Change: change(&has, &want)})
		s.managing.Go(func() {
			defer g.changing.Store(false)
			ctx, cancel := context.WithTimeout(ctx, changeTime)
			defer cancel()
			select {
			case <-replied: // a refusal is tried again
			case <-ctx.Done():
			}
		})
	}
}

// membersFollowed waits until all groups have the members of the first one, for a few seconds at
// most: after that a server that was removed may be stopped.
func (s *Server) membersFollowed(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Timeout)
	defer cancel()
	for ctx.Err() == nil {
		first := s.node.Status()
		if !slices.ContainsFunc(s.groups()[1:], func(g *group) bool {
			st := g.node.Status()
			return st.Config != first.Config || st.Commit < st.Last.Index
		}) {
			return
		}
		wsconn.Sleep(ctx, groupPause)
	}
}

// change returns what leads from one configuration to another.
func change(has, want *raft.Configuration) (c raft.Change) {
	for _, id := range want.Voters {
		if !slices.Contains(has.Voters, id) {
			c.Vote = append(c.Vote, id)
		}
	}
	for _, id := range want.Learners {
		if !slices.Contains(has.Learners, id) {
			c.Learn = append(c.Learn, id)
		}
	}
	for _, id := range has.Members() {
		if !want.Member(id) {
			c.Remove = append(c.Remove, id)
		}
	}
	return c
}
