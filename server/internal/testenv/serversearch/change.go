package serversearch

// This file changes the members, and checks that a reported success is true.

import (
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// changeTimeout is how long the operator waits for one attempt.
	changeTimeout = 12 * time.Second
	// namingTime is how long a change may wait for a group without naming it.
	namingTime = 8 * time.Second
)

// change adds, promotes, removes or replaces a server.
type change struct {
	join, leave raft.NodeID // either may be 0
	asLearner   bool        // join gets no vote
	promote     bool        // join is a learner already
	route       route
}

// isIn reports whether a configuration contains the result of the change.
func (h *change) isIn(config *raft.Configuration) bool {
	joined := h.join == 0 || slices.Contains(config.Voters, h.join) ||
		(h.asLearner && config.Member(h.join))
	return joined && !config.Member(h.leave)
}

// changeMembers attempts a new change, or repeats the one that has not succeeded yet.
func (c *cluster) changeMembers() {
	if c.pending == nil {
		c.pending = c.chooseChange()
	} else {
		// A cut may hold back the earlier request, which must not arrive after a later change.
		c.heal()
		time.Sleep(time.Second)
	}
	if c.pending == nil {
		return
	}
	output := c.attemptChange(oneIn(c.random, 3))
	if c.pending != nil && oneIn(c.random, 2) {
		c.applyRemedy(output)
	}
}

// chooseChange returns a random change, and starts its new server. It returns nil if there are no
// IDs left.
func (c *cluster) chooseChange() *change {
	if c.lastID == maxID {
		return nil
	}
	members := c.monitor.group(wire.FirstGroup).members
	h := &change{route: pick(c.random, routes...)}
	old, forgetGroups := c.target().id, oneIn(c.random, 4)
	switch kind := c.random.IntN(6); {
	case kind < 2 && len(members.Learners) > 0:
		h.join, h.promote = members.Learners[0], true
	case kind < 3 && len(c.inService()) < maxMembers:
		h.join, h.asLearner = c.startNewServer(forgetGroups), oneIn(c.random, 2)
	case kind < 5 && len(members.Voters) > 1:
		h.leave = old
	default:
		h.join, h.leave = c.startNewServer(forgetGroups), old
	}
	c.monitor.expectRemoval(h.leave)
	return h
}

// startNewServer starts an empty server and returns its ID. forgetGroups simulates an operator who
// omits --groups. It is ignored with the memory store, where the restart to fix that loses data.
func (c *cluster) startNewServer(forgetGroups bool) raft.NodeID {
	n := c.newNode()
	if !c.plan.hasCatalog() && (c.plan.memory || !forgetGroups) {
		n.groups = c.additionalGroups()
	}
	c.start(n)
	return n.id
}

// attemptChange makes one attempt at the pending change, and returns what the operator saw. If
// interrupt is set, a fault may occur during the attempt.
func (c *cluster) attemptChange(interrupt bool) (output string) {
	h := c.pending
	// The attempt gets its own random number generator, because it runs in another goroutine while
	// injectFault may use c.random.
	random := split(c.random)
	start := time.Now()

	var fault <-chan time.Time
	if interrupt {
		fault = time.After(upTo(c.random, 50*time.Millisecond, time.Second))
	}

	done := make(chan bool)
	go func() {
		var succeeded bool
		output, succeeded = h.route(c, h, random)
		done <- succeeded
	}()

	var succeeded bool
	select {
	case succeeded = <-done:
	case <-fault:
		c.injectFault()
		succeeded = <-done
	}

	if succeeded {
		c.believeSuccess(h)
		return output
	}

	c.count("failed changes", 1)
	if !interrupt && c.undisturbed() && time.Since(start) >= namingTime {
		c.checkObstacleIsNamed(h, output)
	}
	return output
}

// groupsWithout returns the existing groups that have not committed a change.
func (c *cluster) groupsWithout(h *change) (names []string) {
	for _, name := range groupNames {
		if g := c.monitor.group(name); g.exists() && !h.isIn(&g.members) {
			names = append(names, name)
		}
	}
	return names
}

// believeSuccess checks a change that has reported success, and erases the removed server.
func (c *cluster) believeSuccess(h *change) {
	c.count("successful changes", 1)
	c.pending = nil
	for _, name := range c.groupsWithout(h) {
		c.failf(successIsTrue, "a change (join %d, leave %d) reported success, but the group %s "+
			"has committed %+v", h.join, h.leave, name, c.monitor.group(name).members)
	}
	if h.leave == 0 {
		return
	}
	n := c.nodes[h.leave]
	n.inService.Store(false)
	c.wipe(n)
	c.monitor.forget(n.id)
	for _, w := range c.groups {
		w.updateEndpoints()
	}
}

// checkObstacleIsNamed checks that the output of a failed change names an additional group, if only
// such groups block the change.
func (c *cluster) checkObstacleIsNamed(h *change, output string) {
	first, late := c.monitor.group(wire.FirstGroup), c.groupsWithout(h)
	leader, _ := first.leader()
	if len(late) == 0 || leader == 0 || !h.isIn(&first.members) ||
		time.Since(first.membersSince) < namingTime {
		return
	}
	if !containsAny(output, c.additionalGroups()...) {
		c.failf(successIsTrue, "a change waits for the groups %v, but names none: %s", late, output)
	}
}

// completeChange repeats the pending change in a cluster without faults, and reports whether it has
// succeeded.
func (c *cluster) completeChange() bool {
	output := ""
	for i := 0; i < maxRemedies && c.pending != nil; i++ {
		output = c.attemptChange(false)
		if c.pending != nil {
			c.applyRemedy(output)
			time.Sleep(contactTime)
		}
	}
	if c.pending != nil {
		c.failf(recovers, "a change still fails after %d attempts: %s", maxRemedies, output)
	}
	return c.pending == nil
}

func containsAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(p string) bool { return strings.Contains(text, p) })
}
