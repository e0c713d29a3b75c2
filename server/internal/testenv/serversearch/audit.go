package serversearch

// This file compares the output of 'status' with the outcome of writes.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/server/wire"
)

const (
	// stableTime is how long after the last fault 'status' must be right.
	stableTime = 10 * time.Second
	canCommit  = "The cluster can commit"
)

// audit checks 'status' while the current faults between the servers persist.
func (c *cluster) audit() {
	if c.clientIsCut {
		c.heal()
	}
	if oneIn(c.random, 3) {
		c.stallGroup(c.groups[len(c.groups)-1].group)
	}
	c.network.Limit(0)
	time.Sleep(stableTime)
	c.checkStatus()
}

// stallGroup drops one group's messages to half of its voters.
func (c *cluster) stallGroup(name string) {
	voters := c.monitor.group(name).members.Voters
	c.holdBack(name, voters[len(voters)/2:]...)
}

// checkStatus runs 'status' in a stable cluster, checks its claims, and returns its output. The
// writes come second, because they wake quiescent groups.
func (c *cluster) checkStatus() string {
	// A read makes a follower or a learner contact its last leader, which may no longer lead.
	for _, n := range c.running() {
		first := c.groups[0]
		first.viaHTTP(first.begin(false), c.direct, n.id, 300*time.Millisecond)
	}

	before := c.leadership()
	output, status := c.command("status")
	stalled := slices.DeleteFunc(c.stalledGroups(), func(name string) bool {
		// 'status' cannot know of a group that has never had data, and that no server runs.
		g := c.monitor.group(name)
		return name != wire.FirstGroup && !g.exists() && len(g.runners()) == 0
	})
	if c.leadership() != before {
		return output // the cluster is not stable, as can happen with a one-way cut
	}

	c.count("status checks", 1)
	switch claimed := strings.Contains(output, canCommit); {
	case len(stalled) == 0 && !claimed:
		c.failf(honest, "writes succeed, but 'status' exits with %d: %s", status, output)
	case len(stalled) == 0:
	case claimed || status == 0:
		c.failf(honest, "writes fail in %v, but 'status' exits with %d: %s", stalled, status,
			output)
	case strings.Contains(output, "an election may be under way"):
		c.failf(honest, "no election succeeds in %v, but 'status' suggests one: %s", stalled,
			output)
	case stalled[0] != wire.FirstGroup:
		for _, name := range stalled {
			if !strings.Contains(output, name) {
				c.failf(honest, "writes fail in %s, but 'status' does not name it: %s", name,
					output)
			}
		}
	}
	return output
}

// leadership returns a text that changes whenever a group's leader or members do.
func (c *cluster) leadership() (text string) {
	for _, w := range c.groups {
		g := c.monitor.group(w.group)
		leader, term := g.leader()
		text += fmt.Sprintln(leader, term, g.members)
	}
	return text
}
