package serversearch

// This file starts a server without its volume, and does what the messages then advise.

import (
	"fmt"
	"strings"
	"time"

	"github.com/raftarium/raftarium/server/wire"
)

// The phrases from which the operator learns what to do with a volume.
const (
	olderCopyAdvice = "is now an older copy"
	unusedVerdict   = "is unused"
	restoreAdvice   = "restore --from-node"
)

// forgetVolume restarts a server on an empty directory, as if its volume were not mounted. It
// affects only a minority of the voters, or a sole voter that its learners reach.
func (c *cluster) forgetVolume() {
	n := c.target()
	switch {
	case c.plan.memory:
	case c.isSoleVoter(n):
		c.forgetVolumeOfSoleVoter(n)
	case c.prepareLoss(n):
		mount := c.unmount(n)
		if !c.needsContact(n) && oneIn(c.random, 3) {
			c.isolate(n)
		}
		c.start(n)
		time.Sleep(upTo(c.random, 30*time.Millisecond, 5*time.Second))
		if c.needsContact(n) {
			time.Sleep(contactTime)
		}
		c.followVolumeAdvice(n, mount)
	}
}

// isSoleVoter reports whether n is the only voter of a cluster with learners.
func (c *cluster) isSoleVoter(n *node) bool {
	members := c.monitor.group(wire.FirstGroup).members
	return c.pending == nil && len(members.Voters) == 1 && members.Voter(n.id) &&
		len(members.Learners) > 0
}

func (c *cluster) forgetVolumeOfSoleVoter(n *node) {
	if !c.recover() || !c.awaitHealthy() {
		return
	}
	c.count("unmounted sole voters", 1)
	if oneIn(c.random, 2) {
		group := c.monitor.group(c.anyGroup())
		c.holdBack(group.name, group.members.Learners...)
		c.stalledGroups() // acknowledges writes that the learners miss
	}
	mount := c.unmount(n)
	c.heal()
	time.Sleep(upTo(c.random, time.Second, stableTime))
	c.start(n)
	time.Sleep(stableTime)
	own, _ := c.commandAt(address(n.id), "status")
	for _, output := range []string{own, c.checkStatus()} {
		if !strings.Contains(output, "mount") || !strings.Contains(output, restoreAdvice) {
			c.failf(honest, "only learners have data, but 'status' lacks a remedy: %s", output)
		}
	}
	c.followVolumeAdvice(n, mount)
}

// unmount kills a server and gives it an empty disk. It returns the function that undoes the
// latter.
func (c *cluster) unmount(n *node) (mount func()) {
	c.kill(n, false)
	c.actionf("unmount the volume of %v", n.id)
	c.count("unmounted volumes", 1)
	volume, regainData := n.disk, c.monitor.saveReplicas(n.id)
	c.wipe(n)
	return func() {
		c.actionf("mount the volume of %v", n.id)
		c.count("volumes mounted again", 1)
		n.disk = volume
		regainData()
	}
}

// followVolumeAdvice starts a server on its volume again, unless its latest message about that
// volume or 'raftarium doctor' advises against that. The manual asks for the latter check.
func (c *cluster) followVolumeAdvice(n *node, mount func()) {
	p := n.process.Load()
	if p == nil {
		return // the failed start has been reported
	}
	advice, _ := p.volumeAdvice.Load().(string)
	if strings.Contains(advice, olderCopyAdvice) {
		return
	}
	time.Sleep(upTo(c.random, time.Millisecond, time.Second)) // the server may vote meanwhile
	c.kill(n, false)
	if c.isUnused(n) {
		if use := c.monitor.describeUse(n); use != "" {
			c.failf(honest, "%v has %s without its volume, but the advice leads to starting on "+
				"that volume: %s", n.id, use, advice)
		}
		mount()
	}
	c.start(n)
	time.Sleep(contactTime)
}

// isUnused reports whether 'raftarium doctor' calls a stopped server's directory unused.
func (c *cluster) isUnused(n *node) bool {
	output, _ := c.offlineCommand("doctor", c.exportDisk(n))
	return strings.Contains(output, unusedVerdict)
}

// describeUse says where a server has saved entries, or returns "" if it has saved none.
func (m *monitor) describeUse(n *node) string {
	for _, name := range groupNames {
		if saved := m.group(name).replicas[n.id].status.Saved; saved > 0 {
			return fmt.Sprintf("saved %d entries of the group %s", saved, name)
		}
	}
	return ""
}
