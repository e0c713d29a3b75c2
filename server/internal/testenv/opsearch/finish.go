package opsearch

// This file ends a run: it starts and connects all members, and requires every group to commit.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	recoveryTime = 20 * raft.Second
	maxRemedies  = groups * maxServers
)

// allMembers returns the servers that must run: the members of the committed configurations, and of
// the later ones in their logs. Without a cluster, it returns the servers in the first list.
func (c *cluster) allMembers() (all []raft.NodeID) {
	for group := range c.histories {
		for _, config := range append(c.uncommittedConfigs(group), c.histories[group].config) {
			all = union(all, config.Members())
		}
	}
	if c.histories[0].last() > 0 {
		return all
	}
	for _, s := range c.servers {
		all = union(all, s.list)
	}
	return union(all, c.founders)
}

func (c *cluster) finish() {
	c.logf("FINISH")
	for _, s := range c.servers {
		s.lagging, s.omitsGroup = false, false
		if s.isolated {
			s.apply(Move{Verb: "reconnect"})
		}
	}
	c.startMembers()
	c.runUntil(moveTime, c.idle)
	c.recoverFromDeletion()

	// Without a catalog, a server starts the second group only after a restart.
	for _, s := range c.servers {
		if c.added != nil && !c.Start.Catalog && s.running() && s.replicas[1] == nil {
			s.restart()
			c.runUntil(moveTime, c.idle)
		}
	}

	for !c.commits() && !c.result.ended() {
		if c.result.Remedies == maxRemedies || !c.applyRemedy() {
			if c.lostHalf {
				c.exclude(halfLost)
			}
			c.fail("no dead end", "the members do not all commit, and no advice helps")
			return
		}
		c.result.Remedies++
	}

	c.checkAgreement()
	c.checkChangeSucceeds()
}

func (c *cluster) startMembers() {
	for _, id := range c.allMembers() {
		if s := c.server(id); !s.running() {
			if s.list == nil {
				s.list = c.founders
			}
			s.start()
		}
	}
}

// commits reports whether all members of all groups recover and commit a new write.
func (c *cluster) commits() bool {
	c.startMembers()
	if !c.runUntil(recoveryTime, c.recovered) {
		return false
	}
	c.writeAll()
	return c.runUntil(recoveryTime, c.recovered)
}

func (c *cluster) groupCount() int {
	if c.added == nil || (c.Start.Catalog && !c.histories[0].has(c.added.entry)) {
		return 1
	}
	return groups
}

// recovered reports whether all groups have the same members, which have all caught up.
func (c *cluster) recovered() bool {
	for group := range c.groupCount() {
		leader := c.leader(group)
		if leader == nil || leader.status.Config != c.leader(0).status.Config {
			return false
		}

		for _, id := range leader.members {
			if r := c.server(id).replicas[group]; r == nil || !r.follows(leader) ||
				r.status.Config != leader.status.Config || r.refusesMember() {
				return false
			}
		}
	}
	return true
}

func (r *replica) refusesMember() bool {
	return slices.ContainsFunc(r.gate.mismatches(), func(m wire.Mismatch) bool {
		return m.Refused && r.config.Member(m.Peer)
	})
}

// checkAgreement checks that all members have the committed log.
func (c *cluster) checkAgreement() {
	for r := range c.replicas {
		if h := &c.histories[r.group]; h.config.Member(r.server.id) && !r.agreesUpTo(h.last()) {
			c.fail("safe", "%v has another log than its leader in group %d", r.server.id, r.group)
		}
	}
}
