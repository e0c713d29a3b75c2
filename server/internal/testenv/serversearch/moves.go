package serversearch

// This file chooses the operator's moves, and implements those that do not change the members.

import (
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// slowLinkBytesPerSecond makes a copy of the large group outlast a request's timeout.
	slowLinkBytesPerSecond = 128 << 10
	// contactTime is enough for the members to connect to a server that has just started.
	contactTime = 3 * time.Second
)

func (c *cluster) makeMoves() {
	moves := []func(){c.changeMembers, c.changeMembers, c.changeMembers, c.changeMembers,
		c.injectFault, c.injectFault, c.injectFault, c.injectFault, c.repair, c.repair,
		c.restartOne, c.replaceDisk, c.replaceDisk, c.transfer, c.cutOneGroup, c.addGroup, c.audit,
		c.powerCycleAll, c.forgetVolume, c.forgetVolume, c.backUp, c.forgetAllVolumes,
		c.deleteOneDirectory}
	if c.plan.kept && !c.plan.memory {
		moves = append(moves, slices.Repeat([]func(){c.crashAndReopen}, 9)...)
	}
	if c.plan.founders == 1 {
		c.outgrowFounder()
	}
	for i := 0; i < c.plan.moves && !c.excluded(); i++ {
		// Each move has its own stream, so that a different outcome does not change later moves.
		c.random = rand.New(rand.NewPCG(c.seed, uint64(i+1)))
		if c.plan.largeGroup != "" {
			c.network.Limit(slowLinkBytesPerSecond)
		}
		time.Sleep(upTo(c.random, 30*time.Millisecond, time.Second, 4*time.Second))
		for _, w := range c.groups {
			w.burst()
		}
		time.Sleep(upTo(c.random, 6*time.Duration(c.plan.maxDelayMicros)*time.Microsecond))
		pick(c.random, moves...)()
	}
}

// outgrowFounder often starts a run by moving or growing a cluster of one server, or by giving it a
// learner. Its groups then depend on a single disk, or have an obsolete configuration with a single
// voter.
func (c *cluster) outgrowFounder() {
	switch {
	case oneIn(c.random, 4):
		c.pending = &change{join: c.startNewServer(false), asLearner: true,
			route: pick(c.random, routes...)}
		c.completeChange()
		c.forgetVolume()
	case !c.plan.hasCatalog() && len(c.groups) > 1 && oneIn(c.random, 2):
		c.monitor.expectRemoval(1)
		c.pending = &change{join: c.startNewServer(!oneIn(c.random, 4)), leave: 1,
			route: pick(c.random, routes...)}
		c.attemptChange(false)
	case oneIn(c.random, 2):
		for i := 0; i < 2 && c.pending == nil; i++ {
			c.pending = &change{join: c.startNewServer(false), route: pick(c.random, routes...)}
			c.completeChange()
		}
	}
}

func (c *cluster) anyGroup() string { return pick(c.random, c.groups...).group }

// target returns a random server, and prefers leaders and the first founder.
func (c *cluster) target() *node {
	leader, _ := c.monitor.group(c.anyGroup()).leader()
	other := pick(c.random, c.inService()...)
	if n := pick(c.random, c.nodes[leader], c.nodes[1], other); n.inService.Load() {
		return n
	}
	return other
}

// injectFault kills a server or disturbs its connections. It takes no time.
func (c *cluster) injectFault() {
	n := c.target()
	host := hostName(n.id)
	switch kind := c.random.IntN(8); {
	case kind < 3 && !c.plan.memory:
		c.kill(n, oneIn(c.random, 2))
	case kind == 3:
		c.isolate(n)
	case kind == 4:
		c.cut(host, hostName(pick(c.random, c.inService()...).id))
	case kind == 5:
		c.cut(host, clientHostName)
	default:
		c.actionf("reset the connections of %v", n.id)
		c.network.Reset(host)
	}
}

func (c *cluster) cut(from, to string) {
	c.actionf("cut the link from %s to %s", from, to)
	c.network.Cut(from, to)
	c.hasCuts = true
	c.clientIsCut = c.clientIsCut || to == clientHostName
}

// isolate cuts a server off from all other servers, but not from the clients.
func (c *cluster) isolate(n *node) {
	c.actionf("isolate %v", n.id)
	for _, other := range c.nodes {
		c.network.Cut(hostName(n.id), hostName(other.id))
		c.network.Cut(hostName(other.id), hostName(n.id))
	}
	c.hasCuts = true
}

func (c *cluster) cutOneGroup() { c.holdBack(c.anyGroup(), c.target().id) }

// holdBack drops one group's messages to some servers. They then lag in that group only,
// as they would during a long copy.
func (c *cluster) holdBack(group string, ids ...raft.NodeID) {
	c.actionf("drop the messages of the group %s to %v", group, ids)
	c.postCut(group, ids)
	c.hasCuts, c.groupCuts = true, append(c.groupCuts, group)
}

func (c *cluster) postCut(group string, to []raft.NodeID) {
	for _, id := range c.monitor.group(group).runners() {
		others := slices.DeleteFunc(slices.Clone(to), func(x raft.NodeID) bool { return x == id })
		body, _ := json.Marshal(wire.Cut{To: others}) // cannot fail for this type
		// An idle connection may lead to a process that has lost power.
		c.direct.CloseIdleConnections()
		c.send(c.direct, request{id, group, http.MethodPost, "/v1/admin/cut", string(body),
			time.Second})
	}
}

func (c *cluster) heal() {
	if !c.hasCuts {
		return
	}
	c.actionf("heal all cuts")
	c.network.Heal()
	for _, group := range c.groupCuts {
		c.postCut(group, nil)
	}
	c.hasCuts, c.clientIsCut, c.groupCuts = false, false, nil
}

func (c *cluster) repair() {
	c.heal()
	c.startAll()
}

// restartOne restarts a server, and corrects its --groups.
func (c *cluster) restartOne() {
	if c.plan.memory {
		c.replaceDisk()
		return
	}
	c.restartWithGroups(c.target())
}

func (c *cluster) restartWithGroups(n *node) {
	if !c.plan.hasCatalog() {
		n.groups = c.additionalGroups()
	}
	c.restart(n)
}

func (c *cluster) powerCycleAll() {
	if c.plan.memory {
		return
	}
	for _, n := range c.running() {
		c.kill(n, true)
	}
	c.startAll()
}

// prepareLoss reports whether the failure model allows a server to lose its data now. It first
// repairs all faults if that server would need contact with a member.
func (c *cluster) prepareLoss(n *node) bool {
	if c.needsContact(n) && !c.undisturbed() {
		c.repair()
		time.Sleep(contactTime)
	}
	return c.monitor.mayLoseData(n.id)
}

// replaceDisk restarts a server with an empty disk. It often makes that server the leader of one
// group while it is still behind in another.
func (c *cluster) replaceDisk() {
	n := c.target()
	if !c.prepareLoss(n) {
		return
	}
	c.count("wipes", 1)
	c.wipe(n)
	if oneIn(c.random, 2) {
		c.holdBack(pick(c.random, wire.FirstGroup, c.anyGroup()), n.id)
	}
	c.start(n)
	lead := !oneIn(c.random, 3)
	if lead || c.needsContact(n) {
		time.Sleep(contactTime)
	}
	if lead {
		c.transferTo(n, c.groups[len(c.groups)-1].group)
	}
}

func (c *cluster) transfer() { c.transferTo(pick(c.random, c.inService()...), c.anyGroup()) }

func (c *cluster) transferTo(n *node, group string) {
	c.command("transfer %d --group %s --timeout 3s", n.id, group)
}

// addGroup adds a group with 'groups add' or, without a catalog, with a rolling restart.
func (c *cluster) addGroup() {
	switch {
	case len(c.groups) == len(groupNames):
	case c.plan.hasCatalog():
		// The machine depends only on the name, because a failed command may have added the group.
		kind := []string{kvMachine, ledgerMachine}[len(c.groups)%2]
		_, status := c.command("groups add %s --machine %s", groupNames[len(c.groups)], kind)
		if status != 0 && c.recover() {
			c.command("groups add %s --machine %s", groupNames[len(c.groups)], kind)
		}
		c.addWorkload(kind)
	case !c.plan.memory:
		c.addWorkload(c.plan.builtInMachine())
		for _, n := range c.inService() {
			c.restartWithGroups(n)
			time.Sleep(upTo(c.random, time.Second))
		}
	}
}
