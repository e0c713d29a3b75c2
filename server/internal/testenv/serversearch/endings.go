package serversearch

// This file has the experiments that end a run. They need a healthy cluster without clients, and
// most of them leave the failure model.

import (
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func (c *cluster) ending() {
	members := c.monitor.group(wire.FirstGroup).members
	voters := members.Voters
	switch {
	case detectsDeletion && !c.plan.memory && oneIn(c.random, 4):
		c.deleteMostDirectories()
	case !c.plan.memory && oneIn(c.random, 6):
		c.restoreFromBackup()
	case len(voters) <= 2 && len(members.Members()) > 1:
		c.loseHalfOfTheVoters(c.nodes[pick(c.random, voters...)])
	case len(voters) < 3:
	case c.plan.founders == 1 && voters[0] == 1 && !c.plan.memory:
		c.splitCluster()
	case !c.plan.hasCatalog() && len(c.groups) > 1 && !oneIn(c.random, 4):
		c.backUpWithWrongGroups(c.nodes[voters[len(voters)-1]])
	case oneIn(c.random, 4):
		c.lookThroughTunnel(c.nodes[pick(c.random, voters...)])
	}
}

// loseHalfOfTheVoters wipes the only voter, or one of two. Another member has all the data, so the
// cluster must recover without losing any. A learner needs the operator for that, unless the voter
// has the memory store.
func (c *cluster) loseHalfOfTheVoters(n *node) {
	time.Sleep(contactTime)
	c.monitor.leaveModel()
	c.wipe(n)
	if c.isSoleVoter(n) && !c.plan.memory {
		c.start(n)
		time.Sleep(stableTime)
		c.restoreFromLearner(c.nodes[c.monitor.group(wire.FirstGroup).members.Learners[0]])
	}
	if !c.recover() || !c.awaitHealthy() {
		return
	}
	for _, w := range c.groups {
		w.verify()
	}
}

// splitCluster lets the only founder start a second history while the other servers are down.
func (c *cluster) splitCluster() {
	c.monitor.leaveModel()
	c.allow(causeTwoHistories)

	for _, n := range c.running() {
		c.kill(n, false)
	}
	c.wipe(c.nodes[1])
	c.start(c.nodes[1])
	time.Sleep(contactTime)
	if !c.groups[0].probe() {
		return
	}

	c.startAll()
	time.Sleep(stableTime)
	g := c.monitor.group(wire.FirstGroup)
	if slices.ContainsFunc(g.runners(), func(id raft.NodeID) bool {
		return id != 1 && g.replicas[id].status.Last == g.replicas[1].status.Last
	}) {
		return // a snapshot has replaced the second history
	}

	c.count("splits", 1)
	if output, status := c.command("status"); status != 1 || strings.Contains(output, canCommit) {
		c.failf(honest, "S1 has a second history, but 'status' exits with %d: %s", status, output)
	}

	// A server may stop when it finds that its committed entries conflict with a leader's.
	c.mayStop = true
}

// lookThroughTunnel runs 'status' through a tunnel to one server. Once that server is isolated,
// nothing shows whether the others commit.
func (c *cluster) lookThroughTunnel(n *node) {
	for _, other := range c.inService() {
		c.cut(hostName(other.id), clientHostName)
	}
	tunnel := hostName(n.id) + tunnelPort
	time.Sleep(stableTime)
	if output, status := c.commandAt(tunnel, "status"); status != 0 {
		c.failf(honest, "'status' exits with %d through a tunnel: %s", status, output)
	}
	c.isolate(n)
	time.Sleep(stableTime)
	if output, status := c.commandAt(tunnel, "status"); status != exit.Undecided {
		c.failf(honest, "'status' sees only an isolated server, but exits with %d: %s", status,
			output)
	}
	c.count("status checks", 2)
}
