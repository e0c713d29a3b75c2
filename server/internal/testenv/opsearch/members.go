package opsearch

// This file runs package groupsync as groups.Set and the HTTP API do, and checks its decisions.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/node/groupsync"
	"github.com/raftarium/raftarium/server/wire"
)

// responseDelay is the time between a poll and the decision that is based on it.
const responseDelay = 30 * raft.Millisecond

// poll implements groupsync.Poll.
func (s *server) poll(name string, ids []raft.NodeID) (reports []groupsync.Report) {
	c, group := s.cluster, slices.Index([]string{wire.FirstGroup, groupName}, name)
	for _, id := range ids {
		report, peer := groupsync.Report{ID: id, Catalog: c.Start.Catalog}, c.server(id)
		switch r := peer.replicas[group]; {
		case !peer.running() || peer.isolated != s.isolated:
		case r == nil:
			report.Lacks = true
		default:
			report.Status = r.metadata()
		}
		reports = append(reports, report)
	}
	return reports
}

// peers returns the server and those that are connected to it.
func (s *server) peers() (ids []raft.NodeID) {
	for _, peer := range s.cluster.servers {
		if peer == s || s.cluster.connected(s.id, peer.id) {
			ids = append(ids, peer.id)
		}
	}
	return ids
}

func (s *server) ownConfig() *wire.Configuration {
	return new(wire.ConfigurationOf(&s.replicas[0].config))
}

// syncMembers lets the leader of the second group follow the first group's members.
func (r *replica) syncMembers() {
	s, was := r.server, r.status
	if r.syncing || !groupsync.MayNeedChange(&was, &s.replicas[0].status) {
		return
	}
	want := groupsync.Current(s.poll, s.ownConfig(), r.members)
	if want == nil {
		return
	}
	r.syncing = true
	r.later(responseDelay, func() {
		r.syncing = false
		if change := groupsync.NextChange(&was, &r.status, want); change != nil {
			r.follow(change)
		}
	})
}

// follow proposes a change in the second group, and checks that it is not a stale decision.
func (r *replica) follow(change *raft.Change) {
	h, deposed := &r.histories[0], r != r.leader(1)
	want := (&raft.Configuration{Voters: change.Vote, Learners: change.Learn}).Pack()
	switch ahead := slices.Index(h.configs[h.followed:], want); {
	case deposed || r.server.stray:
	case ahead >= 0:
		h.followed += ahead
	default:
		r.fail("no stale decision", "%v gives the second group the voters %v", r.server.id,
			change.Vote)
	}
	r.host.Change(r.now, trace.EventID{}, *change)
	r.step()
}

// pendingChange is a membership change for whose success the operator waits.
type pendingChange struct {
	raft.Change
	submitted bool
}

// change asks the leader for a membership change.
func (c *cluster) change(change raft.Change) {
	c.pending = &pendingChange{Change: change}
	c.continueChange()
}

// continueChange submits the pending change when the groups are ready for it. Afterwards it checks
// that the leader reports success only if the second group has committed the change.
func (c *cluster) continueChange() {
	p, leader := c.pending, c.leader(0)
	if p == nil || leader == nil {
		return
	}

	s := leader.server
	checksGroup := s.knowsGroup() &&
		!groupsync.IsUnused(s.poll, groupName, leader.gate.record(), leader.config.Voters,
			s.peers())

	if !p.submitted {
		if checksGroup && groupsync.CheckReady(s.poll, groupName, s.ownConfig(), &p.Change) != nil {
			return
		}
		p.submitted = true
		leader.host.Change(c.now, trace.EventID{}, p.Change)
		leader.step()
	}

	want := groupsync.Current(s.poll, s.ownConfig(), nil)
	if want == nil || !groupsync.Includes(want, &p.Change) ||
		(checksGroup && groupsync.CheckCommitted(s.poll, groupName, want, s.peers()) != nil) {
		return
	}

	c.pending = nil
	// An inventory may lack a group that an earlier release has left on removed servers.
	if h := &c.histories[1]; h.last() > 0 && (checksGroup || !c.upgraded) &&
		h.config.Pack() != c.histories[0].config.Pack() {
		c.fail("success is true", "%v reports success, but the second group has %v", s.id, h.config)
	}
}

// knowsGroup reports whether the server knows that the second group exists.
func (s *server) knowsGroup() bool {
	first := s.replicas[0]
	return s.replicas[1] != nil || s.lacksGroup() || first.gate.record().Groups != nil ||
		slices.ContainsFunc(first.members, func(id raft.NodeID) bool {
			return s.hellos[id] != nil && s.hellos[id].records[1] != nil
		})
}

// checkChangeSucceeds checks that a recovered cluster reports the success of a committed change.
func (c *cluster) checkChangeSucceeds() {
	c.continueChange()
	if p := c.pending; p != nil &&
		groupsync.Includes(new(wire.ConfigurationOf(&c.histories[0].config)), &p.Change) {
		c.fail("no dead end", "all groups have the change %v, but it does not succeed", p.Change)
	}
}
