package serversearch

// This file checks that a backup omits no group, and restores a cluster from a learner.

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/wire"
)

// mistypedGroup is a name that only one server has in --groups.
const mistypedGroup = "odrers"

// backUp takes a backup while the current faults between the servers persist.
func (c *cluster) backUp() {
	if c.clientIsCut {
		c.heal()
	}
	c.checkBackup(c.endpoints()...)
}

// checkBackup takes a backup, and checks that it has every known group if it succeeds. The client
// must be able to reach all running servers.
func (c *cluster) checkBackup(endpoints ...string) (output string, succeeded bool) {
	known, file := c.knownGroups(), filepath.Join(c.tempDir(), "backup")
	output, status := c.commandAt(strings.Join(endpoints, ","), "backup "+file)
	if status != 0 {
		return output, false
	}
	c.count("cluster backups", 1)
	contents, _ := c.offlineCommand("backup", "--verify", file)
	for _, name := range known {
		if !strings.Contains(contents, "\n"+name+" ") {
			c.failf(successIsTrue, "a backup lacks the group %s: %s", name, contents)
		}
	}
	return output, true
}

// knownGroups returns the groups that a running server has in its inventory or has seen commit. In
// a cluster with a catalog, it returns all groups that have committed.
func (c *cluster) knownGroups() (names []string) {
	for _, n := range c.running() {
		names = append(names, n.process.Load().server.Metadata().Record.Groups...)
		for _, name := range groupNames {
			g := c.monitor.group(name)
			if g.replicas[n.id].status.Commit > 0 || (g.exists() && c.plan.hasCatalog()) {
				names = append(names, name)
			}
		}
	}
	return names
}

// backUpWithWrongGroups gives a server a new disk and a mistyped --groups, and makes it the leader
// of the first group. The other groups still have a quorum, so a backup must succeed.
func (c *cluster) backUpWithWrongGroups(n *node) {
	c.wipe(n)
	n.groups = pick(c.random, nil, []string{mistypedGroup})
	c.start(n)
	time.Sleep(stableTime)
	c.transferTo(n, wire.FirstGroup)
	if output, ok := c.checkBackup(c.endpoints()...); !ok {
		c.failf(recovers, "a backup fails because of the --groups of %v: %s", n.id, output)
	}
	output, ok := c.checkBackup(address(n.id))
	if !ok && !(containsAny(output, c.additionalGroups()...) && containsAny(output, "--group ")) {
		c.failf(honest, "a failed backup does not name the group and --group: %s", output)
	}
}

// restoreFromLearner stops all servers, and replaces them with a new cluster that has a learner's
// data, provided that 'status' advises that.
func (c *cluster) restoreFromLearner(learner *node) {
	if output := c.checkStatus(); !strings.Contains(output, restoreAdvice) {
		c.failf(recovers, "only learners have data, but 'status' names no restore: %s", output)
		return
	}
	c.kill(learner, false)
	c.restoreCluster(learner.groups, "--from-node", c.exportDisk(learner))
}

// restoreCluster stops all servers, and sets up a new cluster with 'raftarium restore'. groups is
// the new servers' value of --groups, and source has the arguments that name the data.
func (c *cluster) restoreCluster(groups []string, source ...string) {
	for _, n := range c.inService() {
		c.kill(n, false)
		n.inService.Store(false)
	}
	dirs := []string{c.tempDir(), c.tempDir()}
	output := c.restoreWithInterruptions(slices.Concat(
		[]string{"restore", "--json"}, source, []string{"--data"}, dirs), dirs)
	var result struct{ Cluster uuid.UUID }
	_, report, _ := strings.Cut(output, "{") // lines of progress may precede the JSON
	if err := json.NewDecoder(strings.NewReader("{" + report)).Decode(&result); err != nil {
		c.failf(recovers, "the advised restore fails: %s", output)
		return
	}
	c.count("restores", 1)
	c.id, c.plan.founders, c.plan.markNew, c.lastID = result.Cluster, len(dirs), false, 0
	for _, dir := range dirs {
		n := c.newNode()
		n.disk, n.groups = c.importDisk(dir), groups
	}
}
